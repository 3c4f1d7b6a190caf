"""Check the health of a Redis Cluster: all slots are served, all primaries have replicas, and no slot is migrating."""

from __future__ import annotations

import time
import typing

from ...host.findings import Finding
from . import slots
from .cluster_state import compute_slot_owners, select_reachable_nodes
from .contract import Have, NodeView
from .observe import Nodes

# A restarted replica reconnects within seconds. A full synchronization extends the wait.
TIMEOUT_SECONDS = 120
# A full synchronization that fails and restarts repeatedly must not extend a wait forever.
SYNC_TIMEOUT_SECONDS = 3600


def find_health_problems(have: Have, hosts: typing.Mapping[str, str], replicas=0) -> list[str]:
    """Return the cluster's health problems as coded messages.

    `hosts` is {endpoint: inventory host}. `replicas` is the minimum number of replicas per primary.
    """
    found = [
        f"[CLUSTER_NODE_UNREACHABLE] {hosts[endpoint]} is unreachable ({view['why']})"
        for endpoint, view in have["nodes"].items()
        if not view["answers"]
    ]
    maps = set()
    for endpoint, view in select_reachable_nodes(have).items():
        serving = compute_slot_owners([view])
        maps.add(tuple(serving))
        found += _check_node_health(hosts[endpoint], view, serving, hosts)
        found += _check_replica_counts(view, serving, hosts, replicas)
    if not found and len(maps) > 1:
        found.append("[CLUSTER_SLOT_MAPS_DIFFER] the nodes do not agree on slot ownership yet")
    return list(dict.fromkeys(found))


def _check_node_health(host, view: NodeView, serving, hosts) -> typing.Iterator[str]:
    missing = slots.convert_to_ranges(slot for slot, owner in enumerate(serving) if owner is None)
    if missing:
        yield f"[CLUSTER_SLOTS_UNCOVERED] no primary serves {slots.format_ranges(missing)}"
    elif not view["ok"]:
        yield f"[CLUSTER_STATE_FAIL] {host} reports cluster_state:fail"
    if view["open"]:
        yield (
            f"[CLUSTER_SLOTS_OPEN] {host} has an unfinished migration of "
            f"{slots.format_ranges(slots.convert_to_ranges(mark['slot'] for mark in view['open']))}"
        )
    if view["syncs"]:
        yield f"[CLUSTER_NODE_LOADING] {host} is still loading its data"
    elif view["knows"][view["id"]]["of"] and not view["linked"]:
        yield f"[CLUSTER_REPLICA_LINK_DOWN] {host} is disconnected from its primary"
    for known in view["knows"].values():
        if {"fail", "fail?"} & set(known["flags"]) and known["endpoint"] in hosts:
            yield f"[CLUSTER_NODE_MARKED_FAILED] other nodes have marked {hosts[known['endpoint']]} as failing"


def _check_replica_counts(view: NodeView, serving, hosts, replicas) -> typing.Iterator[str]:
    present = [known["of"] for known in view["knows"].values() if "fail" not in known["flags"]]
    primaries = dict.fromkeys(filter(None, serving))
    # With more primaries than declared, fewer nodes are available as replicas.
    wanted = min(replicas, (len(hosts) - len(primaries)) // max(1, len(primaries)))
    for name in primaries:
        if present.count(name) < wanted:
            endpoint = view["knows"][name]["endpoint"]
            yield (
                f"[CLUSTER_REPLICAS_MISSING] {hosts.get(endpoint, endpoint)} is a primary with only "
                f"{present.count(name)} of {wanted} expected replicas"
            )


def wait_until_healthy(nodes: Nodes, replicas=0, leaving: typing.Container[str] = (), seconds=TIMEOUT_SECONDS) -> Have:
    """Wait until the cluster is healthy, ignoring the endpoints in `leaving`, and return the last observation.

    Raises TimeoutError with the remaining problems.
    """
    began = time.monotonic()
    deadline = began + seconds
    hosts = {endpoint: host for endpoint, host in nodes.hosts.items() if endpoint not in leaving}
    while True:
        seen = nodes.query_all_nodes()
        have: Have = {"nodes": {endpoint: view for endpoint, view in seen["nodes"].items() if endpoint in hosts}}
        found = find_health_problems(have, hosts, replicas)
        if not found:
            return have
        if any(view.get("syncs") for view in have["nodes"].values()):
            # A full synchronization can take a long time.
            deadline = max(deadline, min(time.monotonic() + 30, began + SYNC_TIMEOUT_SECONDS))
        if time.monotonic() > deadline:
            raise TimeoutError(
                Finding(
                    "CLUSTER_HEALTH_TIMEOUT",
                    f"the cluster is still degraded after {deadline - began:.0f} s: {'; '.join(found)}",
                )
            )
        time.sleep(0.2)
