"""Whether a Redis Cluster can spare a node for a moment: every slot served, every primary copied, nothing under way."""

from __future__ import annotations

import time
import typing

from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.contract import Have, NodeView
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.observe import Nodes
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.shape import answering, owners

# A replica that starts has its link up within seconds; one that needs all data anew says that it copies.
SECONDS = 120
# A full synchronization that fails and restarts repeatedly must not extend a wait forever.
SYNC_TIMEOUT_SECONDS = 3600


def problems(have: Have, hosts: typing.Mapping[str, str], replicas=0) -> list[str]:
    """Return what is not whole, as sentences; `hosts` are {endpoint: inventory host}.

    `replicas` is how many copies each primary is to have at least.
    """
    found = [
        f"[CLUSTER_NODE_UNREACHABLE] {hosts[endpoint]} does not answer ({view['why']})"
        for endpoint, view in have["nodes"].items()
        if not view["answers"]
    ]
    maps = set()
    for endpoint, view in answering(have).items():
        serving = owners([view])
        maps.add(tuple(serving))
        found += _of_node(hosts[endpoint], view, serving, hosts)
        found += _uncopied(view, serving, hosts, replicas)
    if not found and len(maps) > 1:
        found.append("[CLUSTER_SLOT_MAPS_DIFFER] the nodes do not agree yet on who serves which slot")
    return list(dict.fromkeys(found))


def _of_node(host, view: NodeView, serving, hosts) -> typing.Iterator[str]:
    missing = redis_slots.ranges(slot for slot, owner in enumerate(serving) if owner is None)
    if missing:
        yield f"[CLUSTER_SLOTS_UNCOVERED] nobody serves {redis_slots.shown(missing)}"
    elif not view["ok"]:
        yield f"[CLUSTER_STATE_FAIL] {host} holds the cluster for failed"
    if view["open"]:
        yield (
            f"[CLUSTER_SLOTS_OPEN] {redis_slots.shown(redis_slots.ranges(mark['slot'] for mark in view['open']))} on "
            f"the way at {host}"
        )
    if view["syncs"]:
        yield f"[CLUSTER_NODE_LOADING] {host} still loads its data"
    elif view["knows"][view["id"]]["of"] and not view["linked"]:
        yield f"[CLUSTER_REPLICA_LINK_DOWN] {host} has no link to its primary"
    for known in view["knows"].values():
        if {"fail", "fail?"} & set(known["flags"]) and known["endpoint"] in hosts:
            yield f"[CLUSTER_NODE_MARKED_FAILED] {hosts[known['endpoint']]} is not reached by the others"


def _uncopied(view: NodeView, serving, hosts, replicas) -> typing.Iterator[str]:
    present = [known["of"] for known in view["knows"].values() if "fail" not in known["flags"]]
    primaries = dict.fromkeys(filter(None, serving))
    # there may be more primaries than are declared, and then fewer are left for each
    wanted = min(replicas, (len(hosts) - len(primaries)) // max(1, len(primaries)))
    for name in primaries:
        if present.count(name) < wanted:
            endpoint = view["knows"][name]["endpoint"]
            yield (
                f"[CLUSTER_REPLICAS_MISSING] {hosts.get(endpoint, endpoint)} has {present.count(name)} of {wanted} "
                "replicas"
            )


def wait(nodes: Nodes, replicas=0, leaving: typing.Container[str] = (), seconds=SECONDS) -> Have:
    """Wait until all is whole; nodes at the endpoints `leaving` do not count.

    Returns what was seen; raises TimeoutError that says what is not whole.
    """
    began = time.monotonic()
    until = began + seconds
    hosts = {endpoint: host for endpoint, host in nodes.hosts.items() if endpoint not in leaving}
    while True:
        seen = nodes.observe()
        have: Have = {"nodes": {endpoint: view for endpoint, view in seen["nodes"].items() if endpoint in hosts}}
        found = problems(have, hosts, replicas)
        if not found:
            return have
        if any(view.get("syncs") for view in have["nodes"].values()):
            # copying may take long
            until = max(until, min(time.monotonic() + 30, began + SYNC_TIMEOUT_SECONDS))
        if time.monotonic() > until:
            raise TimeoutError(f"[CLUSTER_HEALTH_TIMEOUT] after {until - began:.0f} s: {'; '.join(found)}")
        time.sleep(0.2)
