"""Rebalance the primaries of a Redis Cluster by slot count, key count or memory."""

from __future__ import annotations

import typing

from . import moves
from . import slots as redis_slots
from .cluster_state import compute_slot_owners, select_reachable_nodes
from .contract import Have, Step
from .observe import Nodes

METRICS = ("slots", "keys", "memory")
# Keys change during the migration and memory per slot is an estimate, so a tighter tolerance would never converge.
TOLERANCE = 0.05
MEBIBYTE = 1 << 20


def map_primaries_to_slots(have: Have) -> dict[str, list[int]]:
    """Return the hash slots that each primary owns, keyed by endpoint. Primaries without slots are omitted."""
    views = select_reachable_nodes(have)
    serving = compute_slot_owners(views.values())
    found = {
        endpoint: [slot for slot, name in enumerate(serving) if name == view["id"]] for endpoint, view in views.items()
    }
    return {endpoint: slots for endpoint, slots in found.items() if slots}


def measure_slot_weights(nodes: Nodes, have: Have, by: str) -> dict[int, float]:
    """Return each slot's weight for rebalancing: 1, its key count or its memory usage, as selected by `by`.

    The result is {slot: weight}. Memory is estimated from the slot's key count and the node's average key size.
    """
    found: dict[int, float] = {}
    for endpoint, slots in map_primaries_to_slots(have).items():
        if by == "slots":
            found.update(dict.fromkeys(slots, 1))
            continue
        view = have["nodes"][endpoint]
        key_weight = view["memory"] / max(1, view["keys"]) if by == "memory" else 1
        counts = nodes.client(endpoint).execute_pipeline([("CLUSTER", "COUNTKEYSINSLOT", slot) for slot in slots])
        found.update({slot: int(count) * key_weight for slot, count in zip(slots, counts)})
    return found


def plan_rebalance(owned: typing.Mapping[str, list[int]], weight: typing.Mapping[int, float]) -> list[Step]:
    """Return the slot migrations that equalize the load of the primaries, or [] if it is within TOLERANCE."""
    total = {endpoint: sum(weight[slot] for slot in slots) for endpoint, slots in owned.items()}
    share = sum(total.values()) / len(total)
    if max(total.values()) - share <= share * TOLERANCE:
        return []
    # Migrating a slot of weight 0 would not change the balance.
    weighted = {endpoint: [slot for slot in slots if weight[slot]] for endpoint, slots in owned.items()}
    found = moves.compute_slot_moves(weighted, dict.fromkeys(owned, share), weight.__getitem__)
    return [
        {"do": "move", "at": move.of, "to": move.to, "slots": redis_slots.convert_to_ranges(move.slots)}
        for move in found
    ]


def describe_load_per_primary(have: Have, hosts) -> list[str]:
    """Return a message with the slot count, key count and memory usage of each primary."""
    return [
        f"[CLUSTER_SHARD_USAGE] {hosts[endpoint]} serves {len(slots)} slots with {have['nodes'][endpoint]['keys']} "
        f"keys, and uses {have['nodes'][endpoint]['memory'] // MEBIBYTE} MiB"
        for endpoint, slots in map_primaries_to_slots(have).items()
    ]
