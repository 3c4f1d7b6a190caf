"""Build the cluster planner's input from the inventory, and run the planner on the observed nodes."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ...module_utils.host.errors import Refused
from ...module_utils.host.findings import Finding
from ...module_utils.redis.cluster import placement, slots
from ...module_utils.redis.cluster.observe import (
    predict_state_after_configuring_nodes,
    use_inventory_endpoints_in_cluster_state,
)
from ...module_utils.redis.cluster.spec import ClusterSpec
from ...module_utils.redis.cluster.state import ClusterState, NodeView
from .deployments import Deployment, Deployments
from .tls import Observed, get_instance_report

# The functions import the planner lazily: Ansible caches no bytecode of collections, and most runs have no cluster.
if TYPE_CHECKING:
    from ...module_utils.redis.cluster.topology import UnknownNode


@dataclass(frozen=True)
class ClusterComparison:
    # The names of the clusters that differ from the inventory.
    changing: list[str]
    findings: list[Finding]


def build_cluster_spec(deployment: Deployment) -> ClusterSpec:
    return ClusterSpec(
        deployment.name, deployment.cluster_nodes, deployment.replicas, deployment.rebalance, deployment.leaving
    )


def compare_clusters_with_inventory(deployments: Deployments, observed: Observed) -> ClusterComparison:
    """Plan and guard the changes of each cluster. A cluster with an unobserved node is skipped."""
    changing, findings = [], []
    for name, deployment in deployments.items():
        if not deployment.traits.has_slots or not all(observed.get(node.host) for node in deployment.nodes):
            continue
        spec = build_cluster_spec(deployment)
        state = ClusterState({node.endpoint: _get_view(node.host, spec, observed) for node in spec.nodes})
        found = [warning.as_warning() for warning in _find_warnings(spec, state)]
        try:
            changing += [name] if _needs_changes(spec, state, observed) else []
        except Refused as error:
            found += error.args
        findings += [each.about(f"deployment {name}") for each in found]
    return ClusterComparison(changing, findings)


def list_topology_drift(deployment: Deployment, observed: Observed) -> list[str]:
    """Return the steps that would make a cluster match the inventory, or their refusal; [] if a node was not observed.

    Failovers are omitted, because the inventory does not declare which nodes are primaries.
    """
    from ...module_utils.redis.cluster.plan import plan_cluster_changes
    from ...module_utils.redis.cluster.steps import FailOver

    spec = build_cluster_spec(deployment)
    state = ClusterState({node.endpoint: _get_view(node.host, spec, observed) for node in spec.nodes})
    if len(state.reachable) < len(spec.nodes):
        return []
    try:
        return [str(step) for step in plan_cluster_changes(spec, state) if not isinstance(step, FailOver)]
    except Refused as error:
        return [*map(str, error.args)]


def _get_view(host: str, spec: ClusterSpec, observed: Observed) -> NodeView:
    report = get_instance_report(observed, host)
    if not report or not report.node:
        return NodeView(reachable=False, error="the server is not running")
    return use_inventory_endpoints_in_cluster_state(report.node, spec.nodes)


def _needs_changes(spec: ClusterSpec, state: ClusterState, observed: Observed) -> bool:
    """Raises Refused if the changes are impossible or unsafe."""
    from ...module_utils.redis.cluster.plan import NodesUnreachable, plan_cluster_changes, refuse_unconfirmed_risks

    if any(observed.get(node.host) for node in spec.leaving):
        # A node that is being removed is reachable but was not queried. The module queries it later.
        return True
    expected = predict_state_after_configuring_nodes(spec, state)
    try:
        steps = plan_cluster_changes(spec, expected)
    except NodesUnreachable:
        # The run may start the unresponsive nodes.
        return True
    # The first node's host runs the module, so its confirmations apply.
    first = get_instance_report(observed, spec.nodes[0].host)
    refuse_unconfirmed_risks(steps, spec, expected, first.confirm if first else ())
    return bool(steps)


def _find_warnings(spec: ClusterSpec, state: ClusterState) -> Iterator[Finding]:
    from ...module_utils.redis.cluster import functions
    from ...module_utils.redis.cluster.topology import find_nodes_not_in_inventory

    yield from map(_describe_unknown_node, find_nodes_not_in_inventory(spec, state))
    yield from _check_primary_placement(spec, state)
    if libraries := functions.find_inconsistent_libraries(state):
        yield Finding(
            "CLUSTER_FUNCTIONS_DIFFER",
            f"the function libraries {', '.join(libraries)} are missing or different on some primaries",
            "Load them on all primaries with FUNCTION LOAD REPLACE",
        )


def _check_primary_placement(spec: ClusterSpec, state: ClusterState) -> Iterator[Finding]:
    owners = set(filter(None, state.compute_slot_owners()))
    primaries = [node for node in spec.nodes if state.nodes[node.endpoint].id in owners]
    crowded = placement.find_crowded_machine([node.machine for node in primaries])
    hosts = [node.host for node in primaries if node.machine == crowded]
    # Stopped and unknown primaries count towards the total.
    if hosts and 2 * len(hosts) >= len(owners):
        yield Finding(
            "CLUSTER_MACHINE_MAJORITY",
            f"the machine of {', '.join(hosts)} has {len(hosts)} of {len(owners)} primaries. If it fails, all shards "
            "are down until it returns",
            "cistern.core.redis spreads the primaries once their replicas can take over. If the next run repeats this "
            "warning, see docs/alerts/RedisClusterPrimariesConcentrated.md",
        )


def _describe_unknown_node(node: UnknownNode) -> Finding:
    unknown = f"the cluster node {':'.join(node.endpoint.rsplit(' ', 1))} is not in the inventory"
    remedy = "Add its host to the inventory, then remove it with cistern.core.redis_remove -e cistern_target=<host>"
    if node.lost:
        return Finding("CLUSTER_UNKNOWN_NODE_DOWN", f"{unknown} and does not respond", remedy)
    return Finding(
        "CLUSTER_UNKNOWN_NODE",
        f"{unknown} and serves {slots.format_ranges(node.slots) if node.slots else 'no slots'}",
        f"{remedy}. If you do not recognize it, see docs/redis/cluster.md",
    )


def check_node_removal_includes_remaining_node(deployments: Deployments, playing: Collection[str]) -> list[Finding]:
    """Return an error for each Redis Cluster that is losing nodes while --limit excludes all nodes that remain."""
    return [
        Finding(
            "CLUSTER_REMOVAL_PARTIAL",
            "the remaining cluster nodes must run CLUSTER FORGET for the removed nodes, but none of them is in this "
            "run",
            "Run without --limit",
            f"deployment {name}",
        )
        for name, deployment in deployments.items()
        if deployment.leaving and {*deployment.instance_hosts}.isdisjoint(playing)
    ]
