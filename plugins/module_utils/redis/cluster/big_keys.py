"""Keys that are so big that both servers stand still while one of them moves: looked for before slots do."""

from __future__ import annotations

import time

from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.contract import Step
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.observe import Nodes

# Bytes: a server writes, sends and reads about 100 MB a second.
BIG, A_SECOND = 32 << 20, 100 << 20
# A keyspace may be too large to look at each key. Seconds, and keys of a slot.
PATIENCE, MOST = 5, 1000
SHOWN = 5


def sentences(nodes: Nodes, steps: list[Step]) -> list[str]:
    """Return sentences about the biggest keys that the steps move, as far as a look of some seconds finds them."""
    until, slots = time.monotonic() + PATIENCE, 0
    found: list[tuple[int, str]] = []
    moves = [step for step in steps if step["do"] == "move"]
    for step in moves:
        client = nodes.client(step["at"])
        for slot in redis_slots.expanded(step["slots"]):
            if time.monotonic() > until:
                return _sentences(found, f" (in the first {slots} slots; there may be more)")
            slots += 1
            keys = client.execute_command("CLUSTER", "GETKEYSINSLOT", slot, MOST)
            try:
                sizes = client.many([("MEMORY", "USAGE", key, "SAMPLES", 5) for key in keys]) if keys else []
            except redis_server.RedisError:
                # one of a slot that is half way has gone meanwhile
                continue
            # one that has gone meanwhile has no size
            found += [(int(size), key) for size, key in zip(sizes, keys) if size.isdigit() and int(size) >= BIG]
    return _sentences(found)


def _sentences(found, more="") -> list[str]:
    return [
        f"[CLUSTER_LARGE_KEY] the key {key!r} has {size >> 20} MiB{more}: while it moves, two servers answer nobody "
        f"for about {size / A_SECOND:.1f} s"
        for size, key in sorted(found, reverse=True)[:SHOWN]
    ]
