"""Check the health of a Redis Cluster: all slots are served, all primaries have replicas, and no slot is migrating."""

from __future__ import annotations

from collections.abc import Container, Iterator, Mapping

from ...host import progress
from ...host.findings import Finding
from .observe import Nodes
from .slots import convert_to_ranges, format_ranges
from .spec import NodeRef
from .state import ClusterState, NodeView, compute_slot_owners

# A restarted replica reconnects within seconds. A full synchronization extends the wait.
TIMEOUT_SECONDS = 120


def find_health_problems(state: ClusterState, hosts: Mapping[str, str], replicas: int = 0) -> list[Finding]:
    """Return the cluster's health problems. Does no I/O.

    `hosts` is {endpoint: inventory host}. `replicas` is the minimum number of replicas per primary.
    """
    found = [
        Finding(
            "CLUSTER_NODE_UNREACHABLE",
            f"{hosts[endpoint]} is unreachable ({view.error})",
            values={"host": hosts[endpoint]},
        ).as_warning()
        for endpoint, view in state.nodes.items()
        if not view.reachable
    ]
    maps = set()
    for endpoint, view in state.reachable.items():
        serving = compute_slot_owners([view])
        maps.add(tuple(serving))
        found += _check_availability(hosts[endpoint], view, serving)
        warnings = [*_check_node(hosts[endpoint], view, hosts), *_check_replica_counts(view, serving, hosts, replicas)]
        found += [each.as_warning() for each in warnings]
    if not found and len(maps) > 1:
        found.append(Finding("CLUSTER_SLOT_MAPS_DIFFER", "the nodes do not agree on slot ownership yet").as_warning())
    return list(dict.fromkeys(found))


def _check_availability(host: str, view: NodeView, serving: list[str | None]) -> Iterator[Finding]:
    missing = convert_to_ranges(slot for slot, owner in enumerate(serving) if owner is None)
    if missing:
        yield Finding(
            "CLUSTER_SLOTS_UNCOVERED", f"no primary serves {format_ranges(missing)}", values={"slots": missing}
        )
    elif not view.ok:
        yield Finding("CLUSTER_STATE_FAIL", f"{host} reports cluster_state:fail", values={"host": host})


def _check_node(host: str, view: NodeView, hosts: Mapping[str, str]) -> Iterator[Finding]:
    if view.open_slots:
        slots = convert_to_ranges(mark.slot for mark in view.open_slots)
        problem = f"{host} has an unfinished migration of {format_ranges(slots)}"
        yield Finding("CLUSTER_SLOTS_OPEN", problem, values={"host": host, "slots": slots})
    if view.syncing:
        yield Finding("CLUSTER_NODE_LOADING", f"{host} is still loading its data", values={"host": host})
    elif view.myself.primary_id and not view.link_up:
        yield Finding("CLUSTER_REPLICA_LINK_DOWN", f"{host} is disconnected from its primary", values={"host": host})
    for known in view.entries.values():
        if {"fail", "fail?"} & set(known.flags) and (peer := hosts.get(known.endpoint)):
            problem = f"other nodes have marked {peer} as failing"
            yield Finding("CLUSTER_NODE_MARKED_FAILED", problem, values={"host": peer})


def _check_replica_counts(
    view: NodeView, serving: list[str | None], hosts: Mapping[str, str], replicas: int
) -> Iterator[Finding]:
    present = [known.primary_id for known in view.entries.values() if "fail" not in known.flags]
    primaries = dict.fromkeys(filter(None, serving))
    # With more primaries than declared, fewer nodes are available as replicas.
    wanted = min(replicas, (len(hosts) - len(primaries)) // max(1, len(primaries)))
    for name in primaries:
        if (count := present.count(name)) < wanted:
            host = NodeRef.find(view.entries[name].endpoint, hosts).host
            yield Finding(
                "CLUSTER_REPLICAS_MISSING",
                f"{host} is a primary with only {count} of {wanted} expected replicas",
                values={"host": host, "replicas": count, "expected": wanted},
            )


def wait_until_healthy(
    nodes: Nodes, replicas: int = 0, leaving: Container[str] = (), seconds: float = TIMEOUT_SECONDS
) -> ClusterState:
    """Wait until the cluster is healthy, ignoring the endpoints in `leaving`, and return the last observation.

    Raises TimeoutError with the remaining problems.
    """
    hosts = {endpoint: host for endpoint, host in nodes.hosts.items() if endpoint not in leaving}
    state = ClusterState({})
    polls = progress.follow(lambda: {each: view.work for each, view in state.nodes.items()}, seconds, 0.2)
    for _elapsed in polls:
        state = ClusterState({each: view for each, view in nodes.query_all_nodes().nodes.items() if each in hosts})
        found = find_health_problems(state, hosts, replicas)
        if not found:
            return state
    problems = "; ".join(map(str, found))
    raise TimeoutError(
        Finding(
            "CLUSTER_HEALTH_TIMEOUT",
            f"the cluster is still degraded after {seconds:.0f} s without progress: {problems}",
        )
    )
