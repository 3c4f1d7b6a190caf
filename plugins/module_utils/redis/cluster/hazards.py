"""Declare which changes to a Redis Cluster can lose data or block writes, and assess their risks."""

from __future__ import annotations

import typing

from ...host import safety
from ...host.formatting import format_size
from ...host.safety import HARMLESS, Effect, Hazard, Risk
from .. import data_sets
from . import slots as redis_slots
from .cluster_state import get_cluster_state_seen_by_primary, list_own_slots
from .contract import Have, NodeView, Step, Want

Risks = typing.Iterator[Risk]
# Slot counts of balanced shards differ slightly, so their memory limits per slot do too.
CAPACITY_TOLERANCE = 0.05


def refuse_unconfirmed_risks(
    steps: list[Step], want: Want, have: Have, confirm: typing.Iterable[str] = ()
) -> list[Risk]:
    """Refuse planned cluster changes that could lose data unless the operator confirmed them. Return those risks.

    The slot migrations are assessed together, because their memory use adds up on the receiving node.
    """
    moves = [step for step in steps if step["do"] == "move"]
    return safety.refuse_unconfirmed_risks(
        [{**step, "moves": moves} for step in steps], STEP_HAZARDS, {**want, "confirm": confirm}, have
    )


def would_exceed_maxmemory_if_promoted(replica: NodeView, primary: NodeView) -> bool:
    """Whether a replica's maxmemory is too low to hold its primary's data after a failover."""
    limit = replica.get("maxmemory", 0)
    is_lower = 0 < limit < (primary.get("maxmemory") or float("inf"))
    return is_lower and replica["memory"] + replica.get("overhead", 0) > limit


def lacks_keys_of_primary(replica: NodeView, primary: NodeView) -> bool:
    """Whether `replica` has a working link to `primary`, but lacks most of its keys."""
    is_linked = replica["linked"] and primary["answers"] and replica["knows"][replica["id"]]["of"] == primary["id"]
    return is_linked and data_sets.lacks_most_keys_of(replica, primary)


def find_risk_of_promoting_incomplete_replica(step: Step, have: Have, host: str) -> Risks:
    replica, primary = have["nodes"][step["at"]], have["nodes"].get(step["of"])
    if primary and lacks_keys_of_primary(replica, primary):
        yield Risk(data_sets.describe_missing_keys(host, replica, primary), data_sets.RESYNC_REMEDY)


def _get_host_for_endpoint(want: Want, endpoint: str) -> str:
    hosts = {each["endpoint"]: each["host"] for each in [*want["nodes"], *want["leaving"]]}
    return hosts.get(endpoint, endpoint)


def _estimate_migrated_bytes(move: Step, have: Have) -> float:
    """Estimate the bytes that a slot migration moves, from the key count or, if that is unknown, the slot count."""
    source, slots = get_cluster_state_seen_by_primary(have, move["at"]), redis_slots.expand_ranges(move["slots"])
    if "slot_keys" in source:
        share = sum(source["slot_keys"].get(slot, 0) for slot in slots) / max(1, source["keys"])
    else:
        share = len(slots) / max(1, len(list_own_slots(source))) if source["keys"] else 0
    return source["memory"] * min(1, share)


def _count_slots(moves: list[Step]) -> int:
    return sum(len(redis_slots.expand_ranges(move["slots"])) for move in moves)


def _find_out_of_memory_risks(step: Step, want: Want, have: Have) -> Risks:
    target, source = have["nodes"][step["to"]], get_cluster_state_seen_by_primary(have, step["at"])
    incoming = [move for move in step["moves"] if move["to"] == step["to"]]
    added = sum(_estimate_migrated_bytes(move, have) for move in incoming)
    # A replica keeps its keys only if it takes over from a primary that leaves. Otherwise it is reset first.
    shard = get_cluster_state_seen_by_primary(have, step["to"])
    keeps_keys = shard is target or any(have["nodes"].get(each["endpoint"]) is shard for each in want["leaving"])
    memory, slots = (target["memory"], len(list_own_slots(shard))) if keeps_keys else (0, 0)
    needed = memory + target.get("overhead", 0) + added + min(added, target.get("backlog_room", 0))
    limit = target["maxmemory"]
    if not added or not 0 < limit < needed:
        return
    # A cache that already evicts keys loses nothing if the slots have as much memory after the move as before.
    before = source["maxmemory"] / max(1, len(list_own_slots(source)))
    if source.get("evicted") and 0 < before * (1 - CAPACITY_TOLERANCE) <= limit / (slots + _count_slots(incoming)):
        return
    host = _get_host_for_endpoint(want, step["to"])
    yield Risk(
        f"[CLUSTER_INSUFFICIENT_MEMORY] {host} would need about {format_size(needed)} after receiving "
        f"{_count_slots(incoming)} slots, but its maxmemory is {format_size(limit)}. It would evict keys or "
        "reject writes.",
        "Raise maxmemory with playbooks/redis.yml, or use more shards. Only a backup can restore evicted keys.",
        host,
    )


def _find_risks_of_moving_slots(step: Step, want: Want, have: Have) -> Risks:
    yield from _find_out_of_memory_risks(step, want, have)
    source, host = get_cluster_state_seen_by_primary(have, step["at"]), _get_host_for_endpoint(want, step["to"])
    if source.get("libraries", {}) is None:
        yield Risk(
            f"[CLUSTER_FUNCTIONS_UNREADABLE] FUNCTION LIST fails on {_get_host_for_endpoint(want, step['at'])}, "
            f"so its function libraries cannot be copied to {host}.",
            "Wait until the server has loaded its data, and do not rename or deny the FUNCTION command.",
            want["name"],
        )
    users = source.get("users", [])
    missing = sorted({*users} - {*have["nodes"][step["to"]].get("users", users)})
    if missing:
        yield Risk(
            f"[CLUSTER_USERS_MISSING] {host} lacks the ACL users {', '.join(missing)}. Clients that log in as these "
            "users would lose access to the slots that move to this node.",
            f"Declare them in redis_users, or create them on {host} and its replicas.",
            want["name"],
        )


def _find_risks_of_copying_functions(step: Step, want: Want, _have: Have) -> Risks:
    if step["conflicts"]:
        yield Risk(
            f"[CLUSTER_FUNCTION_CONFLICT] The function libraries {', '.join(step['conflicts'])} differ between the "
            f"primaries. Function calls on the slots that move from {_get_host_for_endpoint(want, step['at'])} to "
            f"{_get_host_for_endpoint(want, step['to'])} would run different code.",
            "Load the same version on all primaries with FUNCTION LOAD REPLACE.",
        )


def _find_risks_of_failover(step: Step, want: Want, have: Have) -> Risks:
    replica, host = have["nodes"][step["at"]], _get_host_for_endpoint(want, step["at"])
    yield from find_risk_of_promoting_incomplete_replica(step, have, host)
    if would_exceed_maxmemory_if_promoted(replica, have["nodes"].get(step["of"], replica)):
        yield Risk(
            f"[CLUSTER_INSUFFICIENT_MEMORY] {host} uses "
            f"{format_size(replica['memory'] + replica.get('overhead', 0))}, but "
            f"its maxmemory is {format_size(replica['maxmemory'])}. As a primary it would evict keys or reject writes.",
            "Raise maxmemory with playbooks/redis.yml. Only a backup can restore evicted keys.",
            host,
        )


def _find_risks_of_attaching_replica(step: Step, want: Want, have: Have) -> Risks:
    view = have["nodes"][step["at"]]
    if "held" not in view:
        # The controller's observation does not count the keys of open slots, which earlier steps move.
        return
    own, orphaned = view["knows"][view["id"]], view["keys"] - sum(view["held"].values())
    if orphaned > 0 and not own["of"] and not own["slots"]:
        yield Risk(
            f"[CLUSTER_ORPHANED_KEYS] {_get_host_for_endpoint(want, step['at'])} serves no slots and holds {orphaned} "
            "keys, which it would lose as a replica.",
            "Run playbooks/doctor.yml for the commands that return them to their shards, or delete them with FLUSHALL.",
        )


def _find_risks_of_forgetting_node(step: Step, want: Want, _have: Have) -> Risks:
    if step.get("slots"):
        yield Risk(
            f"[CLUSTER_SHARD_LOST] Node {step['id'][:8]} ({_get_host_for_endpoint(want, step['at'])}), the primary "
            f"for {redis_slots.format_ranges(step['slots'])} of {want['name']}, is gone or has lost its nodes.conf. "
            "It has no replica. If its slots are reassigned, their keys are lost, except for keys that a running node "
            "still holds.",
            "Bring the node back with its data directory, or reassign the slots and run playbooks/redis_restore.yml.",
            want["name"],
        )


STEP_HAZARDS = {
    "number": HARMLESS,
    "assign": Hazard(
        Effect.DESTROYS_DATA,
        safeguard="Only slots without an owner are assigned, and a node that holds keys of a slot receives it.",
    ),
    "meet": Hazard(
        Effect.DESTROYS_DATA,
        safeguard="Planning fails if a joining node has conflicting keys or slots: members.validate_joining_nodes().",
    ),
    "replicate": Hazard(Effect.DESTROYS_DATA, _find_risks_of_attaching_replica),
    "fail over": Hazard(Effect.DESTROYS_DATA | Effect.BLOCKS_WRITES, _find_risks_of_failover),
    "detach": Hazard(
        Effect.DESTROYS_DATA | Effect.REDUCES_DURABILITY,
        safeguard="Only a replica is reset, and only while its primary and all other declared nodes respond.",
    ),
    "copy functions": Hazard(Effect.DESTROYS_DATA, _find_risks_of_copying_functions),
    "move": Hazard(Effect.DESTROYS_DATA | Effect.BLOCKS_WRITES, _find_risks_of_moving_slots),
    "take back": Hazard(Effect.DESTROYS_DATA, safeguard="A conflicting value is saved to a file before it is deleted."),
    "close": HARMLESS,
    "forget": Hazard(Effect.DESTROYS_DATA, _find_risks_of_forgetting_node),
}
