"""Determine which nodes already form the cluster, and refuse nodes that cannot join safely. Does no I/O."""

from __future__ import annotations

import collections
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from ...host.errors import LosesData, Refused
from ...host.findings import Finding
from .slots import convert_to_ranges, format_ranges
from .state import NodeView

# CLUSTER NODES flags of a node that is down, and of one that is not a member yet.
DOWN_FLAGS = ("fail", "noaddr")
JOINING_FLAGS = ("handshake",)


@dataclass(frozen=True)
class MergedEntry:
    """A member as the majority of the nodes lists it."""

    endpoint: str
    primary_id: str
    # Whether it is marked as down.
    lost: bool
    epoch: int
    has_slots: bool


def find_cluster_members(views: dict[str, NodeView]) -> list[str]:
    """Return the endpoints of the nodes that already belong to the Redis Cluster, according to CLUSTER NODES.

    A member must meet two conditions:

    * It lists at least half of the nodes. A node after CLUSTER RESET does not.
    * At least half of the nodes list it. After CLUSTER FORGET, they do not.
    """
    groups = _group_nodes_by_gossip_connection(views)
    if not groups:
        return []
    # Prefer the group that serves slots, even if a group of empty nodes is larger.
    main = max(groups, key=lambda group: (sum(len(views[endpoint].list_own_slots()) for endpoint in group), len(group)))
    ids = {endpoint: views[endpoint].id for endpoint in main}
    found = [
        endpoint
        for endpoint in main
        if 2 * sum(ids[endpoint] in views[each].entries for each in main) >= len(main)
        and 2 * sum(ids[each] in views[endpoint].entries for each in main) >= len(main)
    ]
    # If cluster creation was interrupted, continue from the node that knows the most peers.
    return found or [
        max(main, key=lambda endpoint: (bool(views[endpoint].list_own_slots()), len(views[endpoint].entries)))
    ]


def merge_cluster_nodes_output(views: Iterable[NodeView]) -> dict[str, MergedEntry]:
    """Merge the CLUSTER NODES tables of several nodes into one, by node ID, resolving disagreements by majority."""
    reported = collections.defaultdict(list)
    for view in views:
        for name, known in view.entries.items():
            if not set(JOINING_FLAGS) & set(known.flags):
                reported[name].append(known)
    return {
        name: MergedEntry(
            endpoint=_find_most_common(known.endpoint for known in each),
            primary_id=_find_most_common(known.primary_id for known in each),
            lost=2 * sum(bool(set(DOWN_FLAGS) & set(known.flags)) for known in each) >= len(each),
            epoch=max(known.epoch for known in each),
            has_slots=any(known.slots for known in each),
        )
        for name, each in reported.items()
    }


def _find_most_common(values: Iterable[str]) -> str:
    return collections.Counter(values).most_common(1)[0][0]


def validate_unique_node_ids(views: dict[str, NodeView], hosts: Mapping[str, str]) -> None:
    """Raise Refused if two nodes have the same ID, which happens when nodes.conf is copied."""
    by_id = collections.defaultdict(list)
    for endpoint, view in views.items():
        by_id[view.id].append(hosts[endpoint])
    for name, duplicates in by_id.items():
        if len(duplicates) > 1:
            raise Refused(
                Finding(
                    "CLUSTER_DUPLICATE_NODE_ID",
                    f"{' and '.join(duplicates)} have the same node ID {name[:8]}, so one has a copy of the other's "
                    "nodes.conf",
                    f"Stop {duplicates[-1]}, delete its nodes.conf, and rerun",
                    values={"host": duplicates[0]},
                )
            )


def validate_joining_nodes(
    cluster: str,
    views: dict[str, NodeView],
    member_endpoints: list[str],
    hosts: Mapping[str, str],
    owner: list[str | None],
    served: list[str | None],
) -> None:
    """Raise Refused if a joining node belongs to another cluster, or LosesData if adding it could lose keys.

    A primary with keys may join only if it keeps all its slots. Unless it was a member before, these slots must also be
    unassigned in the cluster.

    Two lists give the ID of the node that owns each slot: `served` before the join, and `owner` after it.
    """
    # Match by ID, because a new node does not know its own address.
    member_ids = {name for endpoint in member_endpoints for name in views[endpoint].entries} | {
        view.id for view in views.values()
    }
    for endpoint, view in views.items():
        slots = view.list_own_slots()
        if endpoint in member_endpoints and (slots or len(view.entries) > 1):
            continue
        contested = [slot for slot in slots if owner[slot] == view.id and served[slot] not in (None, view.id)]
        if contested:
            raise LosesData(
                Finding(
                    "CLUSTER_SLOT_OWNERSHIP_CONFLICT",
                    f"{hosts[endpoint]} is not a member of {cluster}, but claims "
                    f"{format_ranges(convert_to_ranges(contested))} with a higher config "
                    "epoch than their current owners. If it joined, these owners would delete their keys in these "
                    "slots. Reset the node (FLUSHALL, then CLUSTER RESET HARD), or remove it from the inventory group",
                    values={"host": hosts[endpoint]},
                )
            )
        was_member = any(views[each].id in view.entries for each in member_endpoints)
        serves = bool(slots) and all(owner[slot] == view.id for slot in slots)
        is_uncontested = was_member or all(served[slot] is None for slot in slots)
        if _is_primary_with_keys(view) and not (is_uncontested and serves):
            known = [entry for each in member_endpoints for entry in views[each].entries.values()]
            had_other_id = not was_member and any(each.endpoint == endpoint or "noaddr" in each.flags for each in known)
            raise LosesData(explain_joining_node_has_keys(hosts[endpoint], view.keys, cluster, had_other_id))
        foreign = [
            each.endpoint
            for name, each in view.entries.items()
            if name not in member_ids
            and each.endpoint not in hosts
            and not {*DOWN_FLAGS, *JOINING_FLAGS} & set(each.flags)
        ]
        if foreign:
            raise Refused(
                Finding(
                    "CLUSTER_FOREIGN_NODE",
                    f"{hosts[endpoint]} belongs to another cluster, which includes {', '.join(sorted(foreign)[:3])}. "
                    "Joining would merge the two clusters",
                    f"Remove {hosts[endpoint]} from the inventory group. If the other cluster no longer needs the "
                    "node, you can instead run CLUSTER RESET HARD on it, which requires a primary to be empty",
                    values={"host": hosts[endpoint]},
                )
            )


def explain_joining_node_has_keys(host: str, keys: int, cluster: str, had_other_id: bool = False) -> Finding:
    """With `had_other_id`, the node may be a member that has lost its nodes.conf, and its keys the only copy."""
    rejoin = (
        "If the node has only lost its nodes.conf, keep its data files. Without a replica, rerun with "
        f"-e cistern_confirm={cluster}, which gives the node its slots back and keeps its keys. With a replica, wait "
        "until that has taken over and has the keys. Then, or for any other node: "
    )
    return Finding(
        "CLUSTER_JOINING_NODE_HAS_KEYS",
        f"{host} holds {keys} keys and is not a member of {cluster}: joining would delete these keys",
        f"{rejoin if had_other_id else ''}"
        "Remove the host from the inventory group, or stop its Redis server and move its data files and nodes.conf to "
        "another directory. If the keys are not needed, delete them with FLUSHALL",
        values={"host": host},
    )


def _is_primary_with_keys(view: NodeView) -> bool:
    """Whether a node is a primary with keys."""
    return bool(view.keys) and not view.myself.primary_id


def _group_nodes_by_gossip_connection(views: dict[str, NodeView]) -> list[list[str]]:
    """Return the groups of endpoints that are connected by gossip, in inventory order."""
    by_id = {view.id: endpoint for endpoint, view in views.items()}
    neighbors: dict[str, set[str]] = {endpoint: set() for endpoint in views}
    for endpoint, view in views.items():
        for name, known in view.entries.items():
            other = by_id.get(name)
            if other and not set(JOINING_FLAGS) & set(known.flags):
                neighbors[endpoint].add(other)
                neighbors[other].add(endpoint)
    groups, seen = [], set()
    for endpoint in views:
        if endpoint in seen:
            continue
        group, waiting = set(), [endpoint]
        while waiting:
            each = waiting.pop()
            if each not in group:
                group.add(each)
                waiting.extend(neighbors[each])
        seen |= group
        groups.append([each for each in views if each in group])
    return groups
