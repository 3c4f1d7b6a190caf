"""Determine an instance's replication role from the observed instances and Sentinels. Does no I/O."""

from __future__ import annotations

from ...host.codes import strip_error_code
from ...host.errors import Refused
from ...host.findings import Finding
from .. import modes, topology
from .contract import Have, Step, Want


def select_primary_to_replicate(want: Want, have: Have) -> str | None:
    """Decide which primary this Redis instance should replicate, and return that primary's endpoint.

    Return "" if this instance should be the primary, or None if its role should not change. Raises Refused during a
    failover, or if a new instance has no known primary.
    """
    deployment, decision = want["deployment"], have["decision"]
    if not deployment or not decision:
        return None
    me, is_running = deployment["me"], have["running"] is not None
    if not decision.settled:
        if not is_running and decision.named == me:
            # No failover has happened, and the Sentinels are waiting for this instance. Start it as configured.
            return None
        raise Refused(f"{decision.why}. Nothing was changed on this host; rerun once this is resolved.")
    if not is_running and decision.why == topology.NEW_DEPLOYMENT and have["replicaof"] is not None:
        # The configuration files record the previous roles. Do not start a second primary, though.
        initial = have["seen"]["nodes"].get(str(decision.primary)) if have["seen"] else None
        return decision.primary if initial and initial["answers"] and not have["replicaof"] else None
    if decision.primary is None:
        if is_running or have["replicaof"] is not None:
            return None
        raise Refused(
            Finding(
                "REDIS_PRIMARY_UNKNOWN",
                f"Cannot determine the primary for this instance: {strip_error_code(decision.why)}.",
            )
        )
    return "" if decision.primary == me else decision.primary


def plan_attach_to_primary(want: Want, have: Have) -> list[Step]:
    """Return the step that runs REPLICAOF to make a running instance a replica of its primary, or [] if not needed."""
    primary, state = select_primary_to_replicate(want, have), have["state"]
    if not primary or state is None or state["of"] == primary:
        return []
    return [{"do": "replicate", "of": primary, "have": state["of"] or "primary"}]


def needs_switchover(want: Want, have: Have) -> bool:
    """Whether the instance is a primary that must be switched over before a restart."""
    deployment, state = want["deployment"], have["state"]
    if not deployment or not state or state["role"] != "primary":
        return False
    mode = modes.get_deployment_mode(deployment)
    # In a cluster, some primaries may have no replica.
    return mode.switches_over_for_restart and (
        bool(state["replicas"]) if mode.has_slots else len(deployment["nodes"]) > 1
    )
