"""Which nodes of a Redis Cluster are one cluster already, and which must not become a part of it. Pure."""

from __future__ import annotations

import collections
import typing

from ansible_collections.cistern.core.plugins.module_utils.host.errors import LosesData, Refused
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.contract import NodeView

# A line of CLUSTER NODES with one of these is of a member that is gone, or is no member yet.
GONE = ("fail", "noaddr")
NO_MEMBER = ("handshake",)


def members(views: dict[str, NodeView]) -> list[str]:
    """Return the endpoints of those that are one cluster already: half of it or more know them, and they know as many.

    One that was forgotten knows the others still; one that has just been reset is known, and knows nobody.
    """
    groups = _groups(views)
    if not groups:
        return []
    # the one that serves, however many blank nodes have met beside it
    main = max(groups, key=lambda group: (sum(len(_slots(views[endpoint])) for endpoint in group), len(group)))
    ids = {endpoint: views[endpoint]["id"] for endpoint in main}
    found = [
        endpoint
        for endpoint in main
        if 2 * sum(ids[endpoint] in views[each]["knows"] for each in main) >= len(main)
        and 2 * sum(ids[each] in views[endpoint]["knows"] for each in main) >= len(main)
    ]
    # where a run was cut off while the first of them met, it goes on from the one that has met most
    return found or [max(main, key=lambda endpoint: (bool(_slots(views[endpoint])), len(views[endpoint]["knows"])))]


def known(views: typing.Iterable[NodeView]) -> dict[str, dict]:
    """Return what the members say of each member; the most of them decide."""
    reported = collections.defaultdict(list)
    for view in views:
        for name, known in view["knows"].items():
            if not set(NO_MEMBER) & set(known["flags"]):
                reported[name].append(known)
    return {
        name: {
            "endpoint": _most(known["endpoint"] for known in each),
            "of": _most(known["of"] for known in each),
            "lost": 2 * sum(bool(set(GONE) & set(known["flags"])) for known in each) >= len(each),
            "linked": 2 * sum(known["linked"] for known in each) > len(each),
            "epoch": max(known["epoch"] for known in each),
            "serves": any(known["slots"] for known in each),
        }
        for name, each in reported.items()
    }


def _most(values):
    return collections.Counter(values).most_common(1)[0][0]


def refuse_twins(views: dict[str, NodeView], hosts):
    """Two servers of one id have a copy of the same nodes.conf, and take the part of one another."""
    by_id = collections.defaultdict(list)
    for endpoint, view in views.items():
        by_id[view["id"]].append(hosts[endpoint])
    for name, twins in by_id.items():
        if len(twins) > 1:
            raise Refused(
                f"[CLUSTER_DUPLICATE_NODE_ID] {' and '.join(twins)} have the same node id {name[:8]}: one has a copy "
                f"of the other's nodes.conf. Stop {twins[-1]}, remove its nodes.conf, and run again"
            )


def refuse_foreign(cluster: str, views: dict[str, NodeView], found: list[str], hosts, owner, served):
    """Another one may join if it is blank: it knows no other cluster and holds no keys of its own.

    It may also join with keys if it keeps its slots: as a previous member, or because they have no other owner.
    `owner` has each slot's owner after the nodes have met, and `served` its current owner according to the members.
    """
    # one that is new does not know its own address
    theirs = {name for endpoint in found for name in views[endpoint]["knows"]} | {view["id"] for view in views.values()}
    for endpoint, view in views.items():
        slots = _slots(view)
        if endpoint in found and (slots or len(view["knows"]) > 1):
            continue
        taken = [slot for slot in slots if owner[slot] == view["id"] and served[slot] not in (None, view["id"])]
        if taken:
            raise LosesData(
                f"[CLUSTER_SLOT_OWNERSHIP_CONFLICT] {hosts[endpoint]} is no member of {cluster} and has the latest "
                f"claim to {redis_slots.shown(redis_slots.ranges(taken))}: joining would drop the keys that others "
                "have there. Reset it (FLUSHALL, then CLUSTER RESET HARD), or take it out of the group"
            )
        was_member = any(views[each]["id"] in view["knows"] for each in found)
        serves = bool(slots) and all(owner[slot] == view["id"] for slot in slots)
        is_uncontested = was_member or all(served[slot] is None for slot in slots)
        if _holds(view) and not (is_uncontested and serves):
            raise LosesData(describe_joining_keys(hosts[endpoint], view["keys"], cluster))
        foreign = [
            each["endpoint"]
            for name, each in view["knows"].items()
            if name not in theirs and each["endpoint"] not in hosts and not {*GONE, *NO_MEMBER} & set(each["flags"])
        ]
        if foreign:
            raise Refused(
                f"[CLUSTER_FOREIGN_NODE] {hosts[endpoint]} belongs to another cluster, of "
                f"{', '.join(sorted(foreign)[:3])}: joining would make one of both. Take it out of that one (CLUSTER "
                "RESET HARD on it), or out of the group"
            )


def describe_joining_keys(host: str, keys: int, cluster: str) -> str:
    return (
        f"[CLUSTER_JOINING_NODE_HAS_KEYS] {host} holds {keys} keys and is not a member of {cluster}: joining would "
        "drop them. Remove it from the group, or stop it and move its data files and nodes.conf to another "
        "directory. If the keys are not needed, delete them with FLUSHALL"
    )


def _slots(view: NodeView) -> list[int]:
    return redis_slots.expanded(view["knows"][view["id"]]["slots"])


def _holds(view: NodeView) -> bool:
    """Whether a node has data of its own; what a replica has is its primary's."""
    return bool(view["keys"]) and not view["knows"][view["id"]]["of"]


def _groups(views: dict[str, NodeView]) -> list[list[str]]:
    """Return the endpoints that know one another, the first of the inventory first."""
    by_id = {view["id"]: endpoint for endpoint, view in views.items()}
    beside: dict[str, set[str]] = {endpoint: set() for endpoint in views}
    for endpoint, view in views.items():
        for name, known in view["knows"].items():
            other = by_id.get(name)
            if other and not set(NO_MEMBER) & set(known["flags"]):
                beside[endpoint].add(other)
                beside[other].add(endpoint)
    groups, seen = [], set()
    for endpoint in views:
        if endpoint in seen:
            continue
        group, waiting = set(), [endpoint]
        while waiting:
            each = waiting.pop()
            if each not in group:
                group.add(each)
                waiting.extend(beside[each])
        seen |= group
        groups.append([each for each in views if each in group])
    return groups
