"""Even out what the primaries of a Redis Cluster hold: by slots, by keys or by memory."""

from __future__ import annotations

import typing

from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import moves as redis_moves
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.contract import Have, Step
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.observe import Nodes
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.shape import answering, owners

BY = ("slots", "keys", "memory")
# Keys come and go meanwhile, and what a slot holds in memory is estimated: closer than this would never end.
TOLERANCE = 0.05
MEBIBYTE = 1 << 20


def served(have: Have) -> dict[str, list[int]]:
    """Return {endpoint: the slots that it serves} of the primaries."""
    views = answering(have)
    serving = owners(views.values())
    found = {
        endpoint: [slot for slot, name in enumerate(serving) if name == view["id"]] for endpoint, view in views.items()
    }
    return {endpoint: slots for endpoint, slots in found.items() if slots}


def weights(nodes: Nodes, have: Have, by: str) -> dict[int, float]:
    """Return what each slot counts; in memory, as its node uses for so many keys: none is looked at."""
    found: dict[int, float] = {}
    for endpoint, slots in served(have).items():
        if by == "slots":
            found.update(dict.fromkeys(slots, 1))
            continue
        view = have["nodes"][endpoint]
        of_key = view["memory"] / max(1, view["keys"]) if by == "memory" else 1
        counts = nodes.client(endpoint).many([("CLUSTER", "COUNTKEYSINSLOT", slot) for slot in slots])
        found.update({slot: int(count) * of_key for slot, count in zip(slots, counts)})
    return found


def steps(owned: typing.Mapping[str, list[int]], weight: typing.Mapping[int, float]) -> list[Step]:
    """Return the moves after which each primary has its share; none where all have about that."""
    total = {endpoint: sum(weight[slot] for slot in slots) for endpoint, slots in owned.items()}
    share = sum(total.values()) / len(total)
    if max(total.values()) - share <= share * TOLERANCE:
        return []
    # one that counts nothing would move for nothing
    counting = {endpoint: [slot for slot in slots if weight[slot]] for endpoint, slots in owned.items()}
    found = redis_moves.balanced(counting, dict.fromkeys(owned, share), weight.__getitem__)
    return [{"do": "move", "at": move.of, "to": move.to, "slots": redis_slots.ranges(move.slots)} for move in found]


def holdings(have: Have, hosts) -> list[str]:
    """Return what each primary holds, as sentences."""
    return [
        f"[CLUSTER_SHARD_USAGE] {hosts[endpoint]} serves {len(slots)} slots with {have['nodes'][endpoint]['keys']} "
        f"keys, and uses {have['nodes'][endpoint]['memory'] // MEBIBYTE} MiB"
        for endpoint, slots in served(have).items()
    ]
