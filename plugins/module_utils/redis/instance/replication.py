"""What part an instance has to take in its deployment: pure, from what its servers and Sentinels say."""

from __future__ import annotations

from ansible_collections.cistern.core.plugins.module_utils.host.codes import text_of
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.module_utils.redis import topology as redis_topology
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.contract import Have, Step, Want


def follow(want: Want, have: Have) -> str | None:
    """Return whom the instance has to follow: an endpoint, '' for the primary, None where that is not ours to say."""
    deployment, decision = want["deployment"], have["decision"]
    if not deployment or not decision:
        return None
    me, runs = deployment["me"], have["running"] is not None
    if not decision.settled:
        if not runs and decision.named == me:
            # nobody took over: the Sentinels wait for this very instance, so it starts as its file says
            return None
        raise Refused(f"{decision.why}. Nothing was changed here; run again when that has ended.")
    if not runs and decision.why == redis_topology.FIRST_DAY and have["replicaof"] is not None:
        # The configuration files record the previous roles. Do not start a second primary, though.
        initial = have["seen"]["nodes"].get(str(decision.primary)) if have["seen"] else None
        return decision.primary if initial and initial["answers"] and not have["replicaof"] else None
    if decision.primary is None:
        if runs or have["replicaof"] is not None:
            return None
        raise Refused(
            f"[REDIS_PRIMARY_UNKNOWN] {text_of(decision.why)}, so it is not known whom this instance should follow."
        )
    return "" if decision.primary == me else decision.primary


def steps(want: Want, have: Have) -> list[Step]:
    """Return the step that makes a running instance follow its primary, or none."""
    primary, state = follow(want, have), have["state"]
    if not primary or state is None or state["of"] == primary:
        return []
    return [{"do": "replicate", "of": primary, "have": state["of"] or "primary"}]


def switches(want: Want, have: Have) -> bool:
    """Whether the instance hands its part over before it restarts: a primary with a replica that can take it."""
    deployment, state = want["deployment"], have["state"]
    if not deployment or not state or state["role"] != "primary":
        return False
    mode = modes.of_deployment(deployment)
    # in a cluster some primaries may have none
    return mode.hands_over and (bool(state["replicas"]) if mode.has_slots else len(deployment["nodes"]) > 1)
