"""Plan CLUSTER FORGET for nodes that are permanently gone. Does no I/O.

A node in the inventory is expected to return. An unknown node may also return, so it is only reported.
"""

from __future__ import annotations

from dataclasses import replace

from ...host.errors import Refused
from ...host.findings import Finding
from .slots import convert_to_ranges, format_ranges
from .spec import ClusterSpec, NodeRef
from .state import ClusterState, NodeView
from .steps import ClusterStep, ForgetNode
from .topology import Topology, has_no_address


def _find_replicas_of_lost_primaries(spec: ClusterSpec, now: Topology) -> dict[str, list[str]]:
    """Return {primary ID: IDs of replicas that could replace it} for each primary that is permanently lost.

    Such a primary still owns slots, but is unreachable and no longer in the inventory.
    """
    declared = {now.ids.get(each.endpoint) for each in spec.nodes}
    return {
        name: [
            each
            for each, of in now.primary_of.items()
            if of == name and (each in declared or each not in now.unreachable)
        ]
        for name in now.list_primaries()
        if name not in declared and name in now.unreachable
    }


def plan_forgetting_lost_shards(spec: ClusterSpec, now: Topology) -> list[ForgetNode]:
    """Return CLUSTER FORGET steps for permanently lost primaries without a replica. The operator must confirm."""
    return [
        ForgetNode(_refer_to_departed(name, now), name, convert_to_ranges(now.list_owned_slots(name)))
        for name, successors in _find_replicas_of_lost_primaries(spec, now).items()
        if not successors
    ]


def predict_state_after_forget(state: ClusterState, ids: list[str]) -> ClusterState:
    """Return the cluster state as it will be after CLUSTER FORGET of the nodes in `ids`."""

    def forget(view: NodeView) -> NodeView:
        kept = {name: each for name, each in view.entries.items() if name not in ids or name == view.id}
        return replace(view, entries=kept)

    return ClusterState({endpoint: forget(view) for endpoint, view in state.nodes.items()})


def refuse_if_lost_primary_awaits_failover(spec: ClusterSpec, now: Topology) -> None:
    """Raise Refused if a failed primary cannot be removed yet, because none of its replicas has taken over."""
    hosts = spec.hosts
    departing = _find_nodes_to_forget(spec, now)
    for name, successors in _find_replicas_of_lost_primaries(spec, now).items():
        if successors and name in departing:
            host = (
                hosts[departing[name]]
                if name in now.endpoints
                else f"a node that was at {_format_endpoint(departing[name])}"
            )
            slots = format_ranges(convert_to_ranges(now.list_owned_slots(name)))
            successor = now.endpoints.get(successors[0]) or now.unknown_nodes[successors[0]]
            # See failover.Takeover. It does not know a host that another one replaces, and then expects the cluster.
            confirmed = hosts.get(departing[name], spec.name)
            confirmed += f",{spec.name}" if name in now.endpoints else ""
            raise Refused(
                Finding(
                    "CLUSTER_FAILOVER_PENDING",
                    f"{host} is no longer available, but still owns {slots} of {spec.name}. Its replica "
                    f"{hosts.get(successor, _format_endpoint(successor))} takes over after cluster-node-timeout; "
                    "rerun the playbook once it has. If the replica does not take over, promote it with "
                    f"cistern.core.redis_switchover -e cistern_target={spec.name} "
                    f"-e redis_switchover_to={hosts.get(successor, '<host>')} "
                    f"-e cistern_confirm={confirmed}, which loses the writes that have not reached it",
                )
            )


def _refer_to_departed(name: str, now: Topology) -> NodeRef:
    node = now.refer_to(name)
    return node._replace(host="a node without an address") if has_no_address(node.endpoint) else node


def plan_forgetting_removed_nodes(spec: ClusterSpec, now: Topology) -> list[ClusterStep]:
    """Return the CLUSTER FORGET steps for nodes that were permanently removed."""
    followed = {
        now.primary_of[name] for name in now.ids.values() if name not in now.unreachable and now.primary_of.get(name)
    }
    return [
        ForgetNode(_refer_to_departed(name, now), name, [])
        for name in _find_nodes_to_forget(spec, now)
        # A replica cannot forget its own primary. Such a replica is also leaving, and is removed first.
        if name not in followed
    ]


def _find_nodes_to_forget(spec: ClusterSpec, now: Topology) -> dict[str, str]:
    """Return the nodes to forget: stopped nodes that are being removed, and the old IDs of rebuilt nodes.

    The result is {node ID: endpoint}.
    """
    leaving = {now.ids[each.endpoint]: each.endpoint for each in spec.leaving if each.endpoint in now.ids}
    return {
        **{name: endpoint for name, endpoint in leaving.items() if name in now.primary_of and name in now.unreachable},
        **{
            name: endpoint
            for name, endpoint in now.unknown_nodes.items()
            if name in now.unreachable and (endpoint in now.ids or has_no_address(endpoint))
        },
    }


def _format_endpoint(endpoint: str) -> str:
    return "an address now used by another node" if has_no_address(endpoint) else endpoint.replace(" ", " port ")
