"""Rebalance the primaries of a Redis Cluster by slot count, key count or memory."""

from __future__ import annotations

from collections.abc import Mapping

from . import moves
from .observe import Nodes
from .slots import convert_to_ranges
from .spec import Metric, NodeRef
from .state import ClusterState, compute_slot_owners
from .steps import ClusterStep, MoveSlots

# Keys change during the migration and memory per slot is an estimate, so a tighter tolerance would never converge.
TOLERANCE = 0.05
MEBIBYTE = 1 << 20


def map_primaries_to_slots(state: ClusterState) -> dict[str, list[int]]:
    """Return the hash slots that each primary owns, keyed by endpoint. Primaries without slots are omitted."""
    views = state.reachable
    serving = compute_slot_owners(views.values())
    found = {
        endpoint: [slot for slot, name in enumerate(serving) if name == view.id] for endpoint, view in views.items()
    }
    return {endpoint: slots for endpoint, slots in found.items() if slots}


def measure_slot_weights(nodes: Nodes, state: ClusterState, by: Metric) -> dict[int, float]:
    """Return each slot's weight for rebalancing: 1, its key count or its memory usage, as selected by `by`.

    The result is {slot: weight}. Memory is estimated from the slot's key count and the node's average key size.
    """
    found: dict[int, float] = {}
    for endpoint, slots in map_primaries_to_slots(state).items():
        if by == "slots":
            found.update(dict.fromkeys(slots, 1))
            continue
        view = state.nodes[endpoint]
        key_weight = view.memory / max(1, view.keys) if by == "memory" else 1
        counts = nodes.count_keys_by_slot(endpoint, slots)
        found.update({slot: count * key_weight for slot, count in counts.items()})
    return found


def plan_rebalance(
    owned: Mapping[str, list[int]], weight: Mapping[int, float], hosts: Mapping[str, str]
) -> list[ClusterStep]:
    """Return the slot migrations that equalize the load of the primaries, or [] if it is within TOLERANCE."""
    total = {endpoint: sum(weight[slot] for slot in slots) for endpoint, slots in owned.items()}
    share = sum(total.values()) / len(total)
    if max(total.values()) - share <= share * TOLERANCE:
        return []
    # Migrating a slot of weight 0 would not change the balance.
    weighted = {endpoint: [slot for slot in slots if weight[slot]] for endpoint, slots in owned.items()}
    found = moves.compute_slot_moves(weighted, dict.fromkeys(owned, share), weight.__getitem__)
    return [
        MoveSlots(NodeRef.find(source, hosts), NodeRef.find(target, hosts), convert_to_ranges(slots))
        for source, target, slots in found
    ]


def describe_load_per_primary(state: ClusterState, hosts: Mapping[str, str]) -> list[str]:
    """Return a note with the slot count, key count and memory usage of each primary."""
    return [
        f"{hosts[endpoint]} serves {len(slots)} slots with {state.nodes[endpoint].keys} keys, and uses "
        f"{state.nodes[endpoint].memory // MEBIBYTE} MiB"
        for endpoint, slots in map_primaries_to_slots(state).items()
    ]
