"""Handle a change of the address or port that a Redis instance announces to its primary.

A replica sends its address and port only when it connects (REPLCONF). Until it reconnects, the primary keeps listing
the previous endpoint, and Sentinels discover replicas from that list.
"""

import time

from ...host.findings import Finding
from .. import topology
from .contract import Have, Step, Want

LISTENER_DIRECTIVES = ("bind", "port", "tls-port")
RECONNECT_TIMEOUT_SECONDS = 120


def plan_replica_reconnect(want: Want, have: Have) -> list[Step]:
    """Return the step that reconnects a replica if its primary still lists its old address or port, otherwise []."""
    if not have["decision"]:
        return []
    state, seen, decision = have["state"], have["seen"], have["decision"]
    if not (state and seen and decision.primary) or state["of"] != decision.primary:
        return []
    listed = {*seen["nodes"][decision.primary].get("replicas", [])}
    is_mislisted = state["link"] and want["deployment"]["me"] not in listed and listed - {*seen["nodes"]}
    if not is_mislisted or _needs_restart_to_rebind(want["immutable"], have):
        return []
    return [{"do": "reconnect", "of": decision.primary}]


def _needs_restart_to_rebind(immutable, have: Have) -> bool:
    running = have["running"] or have["wanted"]
    return any(running.get(name) != have["wanted"].get(name) for name in LISTENER_DIRECTIVES if name in immutable)


def reconnect_to_primary(step: Step, want: Want, have: Have, client):
    """Close the replication link and wait until the primary lists this replica. Raises TimeoutError."""
    nodes, me = want["deployment"]["nodes"], want["deployment"]["me"]
    primary = next(node for node in nodes if topology.get_endpoint(node) == step["of"])
    client.execute_command("CLIENT", "KILL", "TYPE", "master")
    deadline = time.monotonic() + RECONNECT_TIMEOUT_SECONDS
    while me not in topology.query_instance_state(primary, have["passwords"]).get("replicas", []):
        if time.monotonic() > deadline:
            raise TimeoutError(
                Finding(
                    "REDIS_RECONNECT_TIMEOUT",
                    f"{primary['host']} does not list a replica at {me} after "
                    f"{RECONNECT_TIMEOUT_SECONDS} s; see the replica's log",
                )
            )
        time.sleep(0.1)


def summarize_endpoint_change(have: Have, steps: list[Step], immutable) -> dict:
    """Return the facts that the controller needs to change a replicated instance's address or port safely.

    They include its announced address, its role and the replica priorities. The result is {} without replication, and
    is evaluated by plugin_utils/redis/rollout.py.
    """
    state, seen, settings = have["state"], have["seen"], have["running"] or have["on_disk"] or {}
    if not seen:
        return {}
    becomes_replica = any(step["do"] == "replicate" for step in steps)
    return {
        "running": bool(state),
        "is_primary": state["role"] == "primary" and not becomes_replica if state else have["replicaof"] == "",
        "is_unused": bool(state and not state["keys"] and not state["replicas"]),
        "announced": [settings.get("replica-announce-ip"), settings.get("replica-announce-port")],
        "restarts": any(step["do"] == "report" for step in steps),
        "listens_after_restart": _needs_restart_to_rebind(immutable, have),
        "wanted_priority": int(have["wanted"]["replica-priority"]),
        "priorities": {endpoint: each["priority"] for endpoint, each in seen["nodes"].items() if each["answers"]},
        "replicas": state["replicas"] if state else [],
        "elected": [each["primary"] for each in seen["sentinels"].values() if each["primary"]],
    }
