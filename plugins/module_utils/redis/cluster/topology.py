"""Merge the CLUSTER NODES output of all nodes into one topology: members, slot owners and replicas."""

from __future__ import annotations

import re
import typing

from .members import find_cluster_members, merge_cluster_nodes_output, validate_joining_nodes, validate_unique_node_ids
from .nodes import NodeEntry
from .slots import convert_to_ranges
from .spec import ClusterSpec, NodeRef
from .state import ClusterState, NodeView, compute_slot_owners


class Topology(typing.NamedTuple):
    """The topology of a cluster. The planner updates it to simulate its steps.

    Nodes are identified by ID. `owner` has the owner of each slot, or None if the slot is unassigned.
    """

    # {endpoint: ID} and {ID: endpoint} of the declared and the leaving nodes
    ids: dict[str, str]
    endpoints: dict[str, str]
    owner: list[str | None]
    # {ID: ID of its primary, or "" for a primary} of all members
    primary_of: dict[str, str]
    # declared nodes that the others do not know yet
    apart: list[str]
    # {ID: endpoint} of the members that are not in the inventory
    unknown_nodes: dict[str, str]
    # unreachable members: those that their peers have marked as failed, and those that do not respond to this host
    unreachable: set[str]
    # {endpoint: inventory host}
    hosts: dict[str, str]

    def refer_to(self, name: str) -> NodeRef:
        """Return the reference for a step to the node with this ID."""
        return NodeRef.find(self.endpoints.get(name) or self.unknown_nodes.get(name, ""), self.hosts)

    def list_primaries(self) -> list[str]:
        """Return the IDs of the nodes that own slots, in inventory order."""
        serving = {*self.owner}
        return [name for name in [*self.endpoints, *self.unknown_nodes] if name in serving]

    def list_owned_slots(self, name: str) -> list[int]:
        return [slot for slot, owner in enumerate(self.owner) if owner == name]

    def list_replicas(self, name: str) -> list[str]:
        """Return the IDs of a node's reachable replicas."""
        return [each for each, primary in self.primary_of.items() if primary == name and each not in self.unreachable]

    def simulate_failover(self, successor: str, name: str) -> None:
        """Update this topology as if the replica `successor` had taken over from the primary `name`.

        The old primary and its other replicas then replicate the successor.
        """
        for slot in self.list_owned_slots(name):
            self.owner[slot] = successor
        self.primary_of.update(dict.fromkeys([name, *self.list_replicas(name)], successor))
        self.primary_of[successor] = ""


class UnknownNode(typing.NamedTuple):
    """A cluster member that is not in the inventory."""

    id: str
    endpoint: str
    # whether its peers have marked it as failed
    lost: bool
    # its slot ranges
    slots: list[str]


def build_topology(spec: ClusterSpec, state: ClusterState, check_joining: bool = True) -> Topology:
    """Merge the CLUSTER NODES views of all nodes into one Topology of members, slot owners and replicas.

    With `check_joining`, raises Refused if a node belongs to another cluster or would lose keys by joining.
    """
    views = state.reachable
    hosts = spec.hosts
    declared = {each.endpoint for each in spec.nodes}
    validate_unique_node_ids(views, hosts)
    members = find_cluster_members(views)
    # Ignore a node that is being removed once it is no longer a cluster member.
    views = {endpoint: view for endpoint, view in views.items() if endpoint in declared or endpoint in members}
    owner = compute_slot_owners(views.values())
    if check_joining and len(members) < len(views):
        member_owners = compute_slot_owners(views[endpoint] for endpoint in members)
        validate_joining_nodes(spec.name, views, members, hosts, owner, member_owners)
    reachable = {view.id: endpoint for endpoint, view in views.items()}
    known = merge_cluster_nodes_output(views[endpoint] for endpoint in members)
    ids = {endpoint: name for name, endpoint in reachable.items()}
    for endpoint in [each for each in hosts if each not in ids]:
        # Identify an unreachable node from its peers' tables. A previous node at that endpoint has no slots or an older
        # epoch.
        candidates = [name for name, each in known.items() if each.endpoint == endpoint and name not in reachable]
        if candidates:
            ids[endpoint] = max(candidates, key=lambda name: (known[name].has_slots, known[name].epoch))
    of = {name: each.primary_id for name, each in known.items()}
    of.update({name: views[endpoint].entries[name].primary_id for name, endpoint in reachable.items()})
    gone = {name for name, each in known.items() if each.lost and name not in reachable}
    unknown = {name: each.endpoint for name, each in known.items() if name not in ids.values()}
    # A node whose endpoint now belongs to another node is gone.
    replaced = {name for name, endpoint in unknown.items() if endpoint in ids}
    return Topology(
        ids,
        {name: endpoint for endpoint, name in ids.items()},
        owner,
        of,
        _find_nodes_needing_cluster_meet(views, members),
        unknown,
        gone | replaced | ({*ids.values()} - {*reachable}),
        hosts,
    )


def find_nodes_not_in_inventory(spec: ClusterSpec, state: ClusterState) -> list[UnknownNode]:
    """Return the cluster members that are not in the inventory. The plan does not change them. Never raises Refused."""
    views = state.reachable
    expected = spec.hosts
    known = merge_cluster_nodes_output(views[endpoint] for endpoint in find_cluster_members(views))
    serving = compute_slot_owners(views.values())
    reachable_ids = {view.id for view in views.values()}
    return [
        UnknownNode(
            name,
            each.endpoint,
            each.lost,
            convert_to_ranges(slot for slot, owner in enumerate(serving) if owner == name),
        )
        for name, each in known.items()
        # Match by ID as well, because a new node does not know its own address.
        if name not in reachable_ids and each.endpoint not in expected and not has_no_address(each.endpoint)
    ]


def has_no_address(endpoint: str) -> bool:
    """Whether CLUSTER NODES lists a member without an address, as it does once another node uses that address."""
    return endpoint.endswith(" 0")


def _find_nodes_needing_cluster_meet(views: dict[str, NodeView], members: list[str]) -> list[str]:
    """Return the endpoints of the nodes that need CLUSTER MEET to join the cluster.

    That applies to a node in any of these cases:

    * It does not list every member in CLUSTER NODES.
    * A member does not list it.
    * A member lists it with an old address.
    """
    member_ids = {views[endpoint].id for endpoint in members}
    return [
        endpoint
        for endpoint, view in views.items()
        if not member_ids <= set(view.entries)
        or not all(view.id in views[each].entries for each in members)
        or any(_has_old_address(views[each].entries[view.id], endpoint) for each in members)
    ]


def _has_old_address(known: NodeEntry, endpoint: str) -> bool:
    """Whether a CLUSTER NODES entry is disconnected and lists another IP address than the node's `endpoint`.

    Nodes do not report host names, so only IP addresses are compared.
    """
    address = endpoint.rpartition(" ")[0]
    is_ip = re.fullmatch(r"[\d.]+|.*:.*", address)
    return bool(is_ip) and not known.connected and known.endpoint.rpartition(" ")[0] != address
