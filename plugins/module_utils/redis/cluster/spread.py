"""Plan failovers that spread primaries over machines. Redis Cluster cannot fail over if half of them fail at once."""

from __future__ import annotations

import collections

from .cluster_state import Topology, select_reachable_nodes
from .contract import Have, Member, Step


def plan_failovers_to_spread_primaries(have: Have, now: Topology, nodes: list[Member], chosen: list[str]) -> list[Step]:
    """Return the failovers that leave every machine with fewer than half of the cluster's primaries.

    If there are no suitable replicas on other machines, the goal may not be reached.
    """
    machines = {now.ids[each["endpoint"]]: each["machine"] for each in nodes}
    linked = {view["id"] for view in select_reachable_nodes(have).values() if view["linked"]}
    primaries = [name for name in chosen if name in machines]
    found: list[Step] = []
    while True:
        counts = collections.Counter(machines[name] for name in primaries)
        machine, most = max(counts.items(), key=lambda each: each[1], default=("", 0))
        if 2 * most < len(primaries) or most < 2:
            return found
        pairs = [
            (successor, name)
            for name in primaries
            if machines[name] == machine
            for successor in now.list_replicas(name)
            if successor in linked and successor in machines and counts[machines[successor]] + 1 < most
        ]
        if not pairs:
            return found
        successor, name = min(pairs, key=lambda pair: counts[machines[pair[0]]])
        found.append({"do": "fail over", "at": now.endpoints[successor], "of": now.endpoints[name]})
        now.simulate_failover(successor, name)
        primaries[primaries.index(name)] = successor
