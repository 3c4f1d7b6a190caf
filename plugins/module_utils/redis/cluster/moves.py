"""Which slots go from one primary to another: never more than needed, and none back and forth. Pure."""

from __future__ import annotations

import typing

from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.contract import Have, Step, Want
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.shape import Shape, answering

# A primary that is short of less than this share of what it should have stays as it is; redis-cli has the same.
TOLERANCE = 0.02


class Move(typing.NamedTuple):
    of: str
    to: str
    slots: list[int]


def steps(want: Want, have: Have, now: Shape, chosen: list[str], settled: set[int]) -> list[Step]:
    """Return the moves of slots: to primaries that have none, and from those that are to have none.

    Where both stand, how slots are shared is left as it is: an operator may have shared them by their memory. A move
    that was interrupted has left a slot marked, and is finished. What is `settled` is on its way already.
    """
    serving = now.primaries()
    is_empty = any(name not in serving for name in chosen)
    # a primary that the inventory lacks keeps what it serves
    surplus = [name for name in serving if name not in chosen and name in now.endpoints]
    begun = [
        view["id"]
        for view in answering(have).values()
        if view["id"] in chosen and any(mark["state"] == "importing" for mark in view["open"])
    ]
    if not (surplus or (want["rebalance"] and (is_empty or begun))):
        return []
    owned: dict[str, list[int]] = {name: [] for name in [*chosen, *surplus]}
    for slot, owner in enumerate(now.owner):
        if owner in owned:
            owned[owner].append(slot)
    wanted = shares(dict.fromkeys(chosen, 1))
    is_begun = any(uneven({name: owned[name]}, {name: wanted[name]}) for name in begun)
    for name in chosen:
        wanted[name] -= len(settled.intersection(owned[name]))
        owned[name] = [slot for slot in owned[name] if slot not in settled]
    found: list[Step] = []
    for move in balanced(owned, wanted):
        if move.of in surplus or (want["rebalance"] and (is_empty or is_begun)):
            ends = {"at": now.endpoints[move.of], "to": now.endpoints[move.to]}
            found.append({"do": "move", "slots": redis_slots.ranges(move.slots), **ends})  # type: ignore[typeddict-item]
            for slot in move.slots:
                now.owner[slot] = move.to
    return found


def shares(weights: typing.Mapping[str, float]) -> dict[str, int]:
    """Return how many slots each gets of all: by its weight, and together all of them."""
    total = sum(weights.values())
    exact = {name: redis_slots.COUNT * weight / total for name, weight in weights.items()}
    found = {name: int(share) for name, share in exact.items()}
    left = redis_slots.COUNT - sum(found.values())
    for name in sorted(exact, key=lambda each: found[each] - exact[each])[:left]:
        found[name] += 1
    return found


def balanced(owned: typing.Mapping[str, list[int]], wanted: typing.Mapping[str, float], weigh=None) -> list[Move]:
    """Return the moves after which each has what is `wanted` of it; one that is not in there gives all.

    From the one that has most too many to the one that lacks most. `weigh` is what a slot counts; else each counts 1.
    """
    slots = {name: sorted(each) for name, each in owned.items()}
    even, weigh = weigh is None, weigh or (lambda slot: 1)
    over: dict[str, float] = {name: -want for name, want in wanted.items()}
    for name, each in slots.items():
        over[name] = over.get(name, 0) + sum(map(weigh, each))
    found: dict[tuple[str, str], list[int]] = {}
    while True:
        leaving = [name for name in slots if name not in wanted and slots[name]]
        givers = leaving or [name for name in slots if slots[name]]
        if not givers or not wanted:
            break
        giver = max(givers, key=lambda name: (over[name], name))
        taker = min(wanted, key=lambda name: (over[name], name))
        slot = slots[giver][-1]
        if not leaving and over[giver] - over[taker] <= weigh(slot):
            # it would only change who has more
            break
        slots[giver].pop()
        found.setdefault((giver, taker), []).append(slot)
        over[giver] -= weigh(slot)
        over[taker] += weigh(slot)
    moves = [Move(of, to, sorted(moved)) for (of, to), moved in found.items()]
    return _in_one_piece(moves) if even else moves


def _in_one_piece(moves: list[Move]) -> list[Move]:
    """Return the same moves with slots that follow one another: fewer ranges are less to gossip."""
    given: dict[str, list[int]] = {}
    for move in moves:
        given.setdefault(move.of, []).extend(move.slots)
    left = {name: iter(sorted(each)) for name, each in given.items()}
    return [Move(of, to, [next(left[of]) for _slot in moved]) for of, to, moved in moves]


def uneven(owned: typing.Mapping[str, list[int]], wanted: typing.Mapping[str, int]) -> bool:
    """Whether one is short of more than what is tolerated, or has slots and should have none."""
    return any(want - len(owned.get(name, [])) > want * TOLERANCE for name, want in wanted.items()) or any(
        each and not wanted.get(name) for name, each in owned.items()
    )
