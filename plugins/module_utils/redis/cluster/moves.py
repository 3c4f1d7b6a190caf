"""Plan the smallest set of slot migrations between primaries. Does no I/O."""

from __future__ import annotations

import typing
from collections.abc import Callable, Mapping

from .slots import COUNT, convert_to_ranges
from .spec import ClusterSpec
from .state import ClusterState
from .steps import ClusterStep, MoveSlots
from .topology import Topology

# A primary that is less than this fraction below its share is not rebalanced. redis-cli uses the same threshold.
TOLERANCE = 0.02


class Move(typing.NamedTuple):
    source: str
    target: str
    slots: list[int]


def plan_slot_migrations(
    spec: ClusterSpec, state: ClusterState, now: Topology, chosen: list[str], settled: set[int]
) -> list[ClusterStep]:
    """Return the slot migrations that give slots to new primaries and drain the primaries that are no longer needed.

    An interrupted rebalance is also completed. Any other uneven distribution is kept, because the operator may have
    balanced the slots by memory usage.

    `chosen` lists the IDs of the nodes that should be primaries. `settled` has the slots to skip because their
    migration is already planned. The topology `now` is updated with the new slot owners.
    """
    serving = now.list_primaries()
    is_empty = any(name not in serving for name in chosen)
    # A primary that is not in the inventory keeps its slots.
    surplus = [name for name in serving if name not in chosen and name in now.endpoints]
    importing = [
        view.id
        for view in state.reachable.values()
        if view.id in chosen and any(mark.state == "importing" for mark in view.open_slots)
    ]
    if not (surplus or (spec.rebalance and (is_empty or importing))):
        return []
    owned = {name: now.list_owned_slots(name) for name in [*chosen, *surplus]}
    wanted = divide_slots_by_weight(dict.fromkeys(chosen, 1))
    is_unfinished = any(is_unbalanced({name: owned[name]}, {name: wanted[name]}) for name in importing)
    for name in chosen:
        wanted[name] -= len(settled.intersection(owned[name]))
        owned[name] = [slot for slot in owned[name] if slot not in settled]
    found: list[ClusterStep] = []
    for move in compute_slot_moves(owned, wanted):
        if move.source in surplus or (spec.rebalance and (is_empty or is_unfinished)):
            found.append(MoveSlots(now.refer_to(move.source), now.refer_to(move.target), convert_to_ranges(move.slots)))
            for slot in move.slots:
                now.owner[slot] = move.target
    return found


def divide_slots_by_weight(weights: Mapping[str, float]) -> dict[str, int]:
    """Divide the 16384 hash slots among primaries in proportion to their weights. Return {name: slot count}."""
    total = sum(weights.values())
    exact = {name: COUNT * weight / total for name, weight in weights.items()}
    found = {name: int(share) for name, share in exact.items()}
    left = COUNT - sum(found.values())
    for name in sorted(exact, key=lambda each: found[each] - exact[each])[:left]:
        found[name] += 1
    return found


def compute_slot_moves(
    owned: Mapping[str, list[int]], wanted: Mapping[str, float], weigh: Callable[[int], float] | None = None
) -> list[Move]:
    """Return the slot moves that balance the primaries, moving slots from the most overloaded to the most underloaded.

    `owned` is {primary: its current slots}, and `wanted` is {primary: its target load}. A primary without a target
    gives up all its slots. Load is the number of slots, or the sum of `weigh(slot)` if that function is given.
    """
    slots = {name: sorted(each) for name, each in owned.items()}
    is_unweighted, weigh = weigh is None, weigh or (lambda slot: 1)
    excess: dict[str, float] = {name: -want for name, want in wanted.items()}
    for name, each in slots.items():
        excess[name] = excess.get(name, 0) + sum(map(weigh, each))
    found: dict[tuple[str, str], list[int]] = {}
    while True:
        leaving = [name for name in slots if name not in wanted and slots[name]]
        sources = leaving or [name for name in slots if slots[name]]
        if not sources or not wanted:
            break
        source = max(sources, key=lambda name: (excess[name], name))
        target = min(wanted, key=lambda name: (excess[name], name))
        slot = slots[source][-1]
        if not leaving and excess[source] - excess[target] <= weigh(slot):
            # The move would only reverse the imbalance.
            break
        slots[source].pop()
        found.setdefault((source, target), []).append(slot)
        excess[source] -= weigh(slot)
        excess[target] += weigh(slot)
    moves = [Move(of, to, sorted(moved)) for (of, to), moved in found.items()]
    return _make_slot_ranges_contiguous(moves) if is_unweighted else moves


def _make_slot_ranges_contiguous(moves: list[Move]) -> list[Move]:
    """Rearrange slot moves so that each one transfers adjacent slots. Fewer slot ranges mean less cluster gossip."""
    given: dict[str, list[int]] = {}
    for move in moves:
        given.setdefault(move.source, []).extend(move.slots)
    left = {name: iter(sorted(each)) for name, each in given.items()}
    return [Move(of, to, [next(left[of]) for _slot in moved]) for of, to, moved in moves]


def is_unbalanced(owned: Mapping[str, list[int]], wanted: Mapping[str, int]) -> bool:
    """Whether any primary is short of its target slot count by more than TOLERANCE, or owns slots but should not."""
    return any(want - len(owned.get(name, [])) > want * TOLERANCE for name, want in wanted.items()) or any(
        each and not wanted.get(name) for name, each in owned.items()
    )
