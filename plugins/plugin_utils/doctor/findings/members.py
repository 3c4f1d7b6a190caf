"""Check the membership of a Redis Cluster and the connections between its nodes. Pure."""

from __future__ import annotations

import collections
from collections.abc import Iterator
from dataclasses import dataclass

from ....module_utils.doctor.cluster import ClusterView
from ....module_utils.host.endpoint import Endpoint, normalize_ip
from ....module_utils.host.errors import Refused
from ....module_utils.host.findings import Finding
from ....module_utils.redis.cluster import slots
from ....module_utils.redis.cluster.members import find_cluster_members, merge_cluster_nodes_output
from ....module_utils.redis.cluster.spec import ClusterSpec
from ....module_utils.redis.cluster.state import ClusterState
from ....module_utils.redis.cluster.topology import Topology, UnknownNode, build_topology, find_nodes_not_in_inventory
from ...redis.clusters import build_cluster_spec
from ...redis.deployments import Deployment
from ..diagnosis import (
    Diagnosis,
    DoctorFinding,
    Part,
    format_cli_loop,
    format_port_test_command,
    join_names,
    quote_shell_argument,
)

FAILURE_FLAGS = {"fail", "fail?"}
# A reply on the cluster bus normally takes milliseconds.
BUS_TIMEOUT_SECONDS = 1


@dataclass(frozen=True)
class Cluster:
    """A Redis Cluster according to the combined views of its nodes."""

    spec: ClusterSpec
    # By endpoint, for the nodes that respond and belong to the cluster. It is never empty.
    views: dict[str, ClusterView]
    topology: Topology
    # The IDs of the nodes that are down.
    lost: set[str]
    # {host: the reason why it cannot be a member}
    foreign: dict[str, Finding]

    @property
    def hosts(self) -> dict[str, str]:
        """{endpoint: inventory host}, without the leaving nodes."""
        return {node.endpoint: node.host for node in self.spec.nodes}

    @property
    def responding_hosts(self) -> list[str]:
        return [host for endpoint, host in self.hosts.items() if endpoint in self.views]

    def get_host(self, node_id: str) -> str:
        """Return the inventory host of a node, or its endpoint if it is not in the inventory."""
        return self.topology.refer_to(node_id).host or node_id

    def has_uncovered_slots(self) -> bool:
        return not {*self.topology.owner}.isdisjoint({None, *self.lost})


def iter_redis_clusters(case: Diagnosis) -> Iterator[Cluster]:
    """Yield a Cluster for each cluster deployment in which at least one node responded."""
    return filter(
        None, (merge_cluster_views(case, each) for each in case.deployments.values() if each.traits.has_slots)
    )


def merge_cluster_views(case: Diagnosis, deployment: Deployment) -> Cluster | None:
    spec, hosts = build_cluster_spec(deployment), deployment.hosts
    states = {endpoint: state for endpoint, host in hosts.items() if (state := case.get_evidence(host).redis)}
    views, foreign = {endpoint: state.node for endpoint, state in states.items() if state.node}, {}
    while views:
        try:
            topology = build_topology(spec, ClusterState({**views}))
        except Refused as error:
            # Exclude the offending host and evaluate the rest.
            finding = Finding.from_error("CLUSTER_FOREIGN_NODE", error)
            endpoint = next((each for each in views if hosts[each] == finding.values.get("host")), next(iter(views)))
            foreign[hosts[endpoint]] = finding
            del views[endpoint]
            continue
        known = merge_cluster_nodes_output(views[endpoint] for endpoint in find_cluster_members({**views}))
        # A node that could not be inspected may still be running.
        lost = {name for name, each in known.items() if each.lost} - {view.id for view in views.values()}
        lost |= {
            topology.ids[each] for each, state in states.items() if each in topology.ids and not state.unit.is_active
        }
        return Cluster(spec, views, topology, lost, foreign)
    return None


def collect_findings(case: Diagnosis) -> Iterator[DoctorFinding]:
    for cluster in iter_redis_clusters(case):
        for host, finding in cluster.foreign.items():
            yield case.adopt_finding(finding, host, {}, case.format_cli(host, "cluster nodes"))
        for each in find_nodes_not_in_inventory(cluster.spec, ClusterState({**cluster.views})):
            if each.id not in cluster.topology.endpoints and not _may_be_unresponsive_inventory_node(cluster, each):
                yield _describe_unknown_node(case, cluster, each)
        for endpoint in cluster.topology.apart:
            text = f"The node has not joined {cluster.spec.name}: it and the other nodes do not list each other."
            fix = case.format_playbook_command("redis")
            yield case.make_finding("CLUSTER_NOT_JOINED", cluster.hosts[endpoint], text, {}, fix)
        yield from _check_bus_reachability(case, cluster)
        yield from _check_announced_addresses(case, cluster)
        yield from _check_bus_protection(case, cluster)


def _describe_unknown_node(case: Diagnosis, cluster: Cluster, node: UnknownNode) -> DoctorFinding:
    """Report a node that is not in the inventory, which may be a failed node that the cluster still lists."""
    host, primary = cluster.responding_hosts[0], cluster.topology.primary_of.get(node.id)
    evidence = {
        "node": f"{node.id} at {node.endpoint}",
        "replica of": cluster.get_host(primary) if primary else "",
        "slots": slots.format_ranges(node.slots) if node.slots else "",
    }
    fix = _format_forget_command(case, cluster, node.id)
    if node.lost:
        text = f"{cluster.spec.name} still lists a failed node that is not in the inventory."
        return case.make_finding("CLUSTER_NODE_GONE", host, text, evidence, fix)
    if node.slots:
        evidence["recovery"] = (
            "CLUSTER FORGET would make the keys in its slots unavailable. If the node is yours, add it to "
            "the inventory. cistern.core.redis_remove can then move its slots and remove it."
        )
        fix = case.format_cli(host, "cluster nodes")
    text = f"{cluster.spec.name} has a node that is not in the inventory: {node.endpoint}."
    return case.make_finding("CLUSTER_UNKNOWN_NODE", host, text, evidence, fix)


def _format_forget_command(case: Diagnosis, cluster: Cluster, node_id: str) -> str:
    """All nodes must forget a node within a minute, or gossip adds it again.

    `redis-cli --cluster` would send the password to the unknown node.
    """
    server = case.get_instance(cluster.responding_hosts[0])
    options = case.list_cli_options(server)
    nodes = [Endpoint(node.address, node.port) for node in cluster.spec.nodes if node.endpoint in cluster.views]
    cli = " ".join([f"{server.flavor.name}-cli", *options, f"-u redis{'s' * ('--tls' in options)}://$node"])
    forget = f"{cli} cluster forget {quote_shell_argument(node_id)}"
    return format_cli_loop("node", map(quote_shell_argument, nodes), forget)


def _may_be_unresponsive_inventory_node(cluster: Cluster, unknown: UnknownNode) -> bool:
    """Whether an unrecognized Redis Cluster node could be an inventory node that did not respond.

    The cluster lists nodes by IP address. If an unresponsive node has a DNS name in the inventory, only its port can be
    compared.
    """
    return any(
        node.endpoint not in cluster.topology.ids
        and not normalize_ip(node.address)
        and unknown.endpoint.endswith(f" {node.port}")
        for node in cluster.spec.nodes
    )


def _check_bus_reachability(case: Diagnosis, cluster: Cluster) -> Iterator[DoctorFinding]:
    """Report running Redis Cluster nodes whose cluster bus port is unreachable.

    Peers may not flag such a node as failed, because its outgoing connections still work.
    """
    hosts = cluster.hosts
    # Prefer the views of healthy nodes, because an isolated node reports all others as unreachable.
    views = {endpoint: view for endpoint, view in cluster.views.items() if view.ok} or cluster.views
    for node in cluster.spec.nodes:
        name, responds = cluster.topology.ids.get(node.endpoint, ""), case.is_server_responding(node.host, Part.REDIS)
        if (
            responds is False
            # Nothing shows that it is running, as on a reinstalled machine without redis-py.
            or (responds is None and name in cluster.lost)
            or node.endpoint in cluster.topology.apart
            # The other nodes use a different address for it, which is reported as CLUSTER_ADDRESS.
            or _find_wrong_announced_address(cluster, node.endpoint)
        ):
            continue
        peers = {
            hosts[each]: view for each, view in views.items() if each != node.endpoint and _is_link_down(view, name)
        }
        if peers:
            flags = sorted(FAILURE_FLAGS & {flag for view in peers.values() for flag in view.entries[name].flags})
            evidence = {"unreachable from": join_names(peers), "flags": join_names(flags)}
            text = f"{node.host} is running, but other nodes cannot reach its cluster bus on port {node.bus_port}."
            causes = case.blame_firewall(node.host) if responds else {}
            machine = case.evidence[node.host].machine
            if responds and machine and node.bus_port in machine.firewalled_ports:
                evidence["Cistern's rules"] = "if a node's source address has changed, run cistern.core.redis"
            fix = format_port_test_command(f"{node.address} {node.bus_port}")
            yield case.make_finding("CLUSTER_BUS_BLOCKED", [*peers][0], text, {**evidence, **causes}, fix)


def _is_link_down(view: ClusterView, node_id: str) -> bool:
    known = view.entries.get(node_id)
    is_overdue = view.unanswered.get(node_id, 0) > BUS_TIMEOUT_SECONDS
    return bool(known and (not known.connected or FAILURE_FLAGS & set(known.flags) or is_overdue))


def _check_announced_addresses(case: Diagnosis, cluster: Cluster) -> Iterator[DoctorFinding]:
    for endpoint in cluster.views:
        if announced := _find_wrong_announced_address(cluster, endpoint):
            text = "The node announces an address that differs from the inventory, and clients are redirected to it."
            evidence, fix = {"announced": announced, "inventory": endpoint}, case.format_playbook_command("redis")
            yield case.make_finding("CLUSTER_ADDRESS", cluster.hosts[endpoint], text, evidence, fix)


def _find_wrong_announced_address(cluster: Cluster, endpoint: str) -> str:
    """Return the endpoint that most peers list for a cluster node, or "" if it matches the inventory's `endpoint`.

    The result is also "" if the inventory uses a DNS name for the node.
    """
    name = cluster.topology.ids.get(endpoint, "")
    others = [view.entries for other, view in cluster.views.items() if other != endpoint]
    known = collections.Counter(entries[name].endpoint for entries in others if name in entries)
    announced = known.most_common(1)[0][0] if known else endpoint
    return announced if announced != endpoint and normalize_ip(endpoint.rsplit(" ", 1)[0]) else ""


def _check_bus_protection(case: Diagnosis, cluster: Cluster) -> Iterator[DoctorFinding]:
    """Report a cluster bus that neither a firewall nor TLS protects. The bus has no password authentication."""
    nodes = cluster.spec.nodes
    if exposed := [
        each.host for each in nodes if each.endpoint in cluster.views and _is_bus_open(case, each.host, each.bus_port)
    ]:
        text = f"The cluster bus of {cluster.spec.name} is unprotected: "
        text += "any host that reaches it can join and take over slots."
        evidence = {
            "ports": join_names(map(str, sorted({each.bus_port for each in nodes}))),
            "restrict to": join_names(sorted({each.address for each in nodes})),
        }
        yield case.make_finding("CLUSTER_BUS_OPEN", exposed[0], text, evidence, "nft list ruleset")


def _is_bus_open(case: Diagnosis, host: str, port: int) -> bool:
    machine, state = case.evidence[host].machine, case.evidence[host].redis
    is_firewalled = machine and port in machine.firewalled_ports
    return bool(state and state.config and not is_firewalled and state.config.get("tls-cluster") != "yes")
