"""Check the membership of a Redis Cluster and the connections between its nodes. Pure."""

import collections
import typing

from ....module_utils.host.endpoint import normalize_ip
from ....module_utils.host.codes import strip_error_code
from ....module_utils.host.endpoint import Endpoint
from ....module_utils.host.errors import Refused
from ....module_utils.redis import modes
from ....module_utils.redis.cluster import cluster_state, slots
from ..context import format_port_test_command, format_redis_cli, get_flavor, join_names, quote_shell_argument

FAILURE_FLAGS = {"fail", "fail?"}
# A reply on the cluster bus normally takes milliseconds.
BUS_TIMEOUT_SECONDS = 1


class Cluster(typing.NamedTuple):
    """A Redis Cluster according to the combined views of its nodes.

    `views` is {endpoint: NodeView} and `hosts` is {endpoint: inventory host}. `lost` has the IDs of the nodes that are
    down. `foreign` is {host: error} for the hosts that cannot be members of this cluster.
    """

    name: str
    want: dict
    views: dict
    hosts: dict
    now: cluster_state.Topology
    lost: set
    foreign: dict

    def get_host_for_node_id(self, name):
        """Return the inventory host for a node ID, or the node's endpoint if it is not in the inventory."""
        endpoint = self.now.endpoints.get(name) or self.now.unknown_nodes.get(name, name)
        return self.hosts.get(endpoint, endpoint)

    def find_uncovered_slots(self):
        """Return the slots that no running node serves, as {ID of the failed owner, or None if unassigned: slots}."""
        slots_by_owner = collections.defaultdict(list)
        for slot, owner in enumerate(self.now.owner):
            if owner is None or owner in self.lost:
                slots_by_owner[owner].append(slot)
        return slots_by_owner


def iter_redis_clusters(case):
    """Yield a Cluster for each cluster deployment in which at least one node responded."""
    for name, deployment in case.want["deployments"].items():
        if not modes.get_deployment_mode(deployment).has_slots:
            continue
        hosts = {node["endpoint"]: node["host"] for node in deployment["nodes"]}
        views: dict[str, typing.Any] = {}
        foreign = {}
        for endpoint, host in hosts.items():
            state = case.get_observed_state(host, "redis") or {}
            views[endpoint] = {"answers": bool(state.get("node")), "why": state.get("why", ""), **state.get("node", {})}
        while answering := cluster_state.select_reachable_nodes({"nodes": views}):
            try:
                now = cluster_state.build_topology(deployment, {"nodes": views})
            except Refused as error:
                # The error starts with the host's name. Exclude that host and evaluate the rest.
                named = [each for each in answering if strip_error_code(error).startswith(f"{hosts[each]} ")]
                endpoint = (named or [*answering])[0]
                foreign[hosts[endpoint]] = str(error)
                views[endpoint] = {"answers": False, "why": ""}
                continue
            # A node that could not be inspected may still be running.
            lost = now.gone | {
                now.ids.get(endpoint) for endpoint, host in hosts.items() if _is_redis_service_down(case, host)
            }
            yield Cluster(name, deployment, answering, hosts, now, lost, foreign)
            break


def _is_redis_service_down(case, host):
    state = case.get_observed_state(host, "redis")
    return bool(state) and state["unit"]["active"] != "active"


def get_expected_redis_instance(case, host):
    return case.want["hosts"][host]["redis"]


def is_redis_setting_enabled(case, host, setting):
    return (case.get_observed_state(host, "redis") or {}).get("config", {}).get(setting) == "yes"


def has_unprotected_cluster_bus(case, node):
    """Whether a running node's cluster bus port is unprotected: it has no firewall rule, and tls-cluster is off."""
    host = node["host"]
    firewalled_ports = (case.get_observed_state(host, "machine") or {}).get("guarded", [])
    config = (case.get_observed_state(host, "redis") or {}).get("config")
    return (
        bool(config)
        and node["bus_port"] not in firewalled_ports
        and not is_redis_setting_enabled(case, host, "tls-cluster")
    )


def collect_findings(case):
    for cluster in iter_redis_clusters(case):
        for host, why in cluster.foreign.items():
            fix = format_redis_cli(get_expected_redis_instance(case, host), "cluster nodes")
            yield case.make_finding("cluster-foreign", host, f"{why}.", {}, fix)
        yield from _check_nodes_missing_from_inventory(case, cluster)
        yield from _check_cluster_membership(case, cluster)
        yield from _check_cluster_bus_reachability(case, cluster)
        yield from _check_cluster_state(case, cluster)
        yield from _check_announced_addresses(case, cluster)
        yield from _check_cluster_bus_protection(case, cluster)


def _check_nodes_missing_from_inventory(case, cluster):
    """Report cluster nodes that are not in the inventory, including failed nodes that the cluster still lists."""
    first, *_others = cluster.views
    nodes = " ".join(quote_shell_argument(Endpoint(*endpoint.rsplit(" ", 1))) for endpoint in cluster.views)
    for each in cluster_state.find_nodes_not_in_inventory(cluster.want, {"nodes": cluster.views}):
        if each.id in cluster.now.endpoints or _may_be_unresponsive_inventory_node(cluster, each):
            continue
        follows = cluster.now.of.get(each.id)
        evidence = {
            "node": f"{each.id} at {each.endpoint}",
            "replica of": cluster.get_host_for_node_id(follows) if follows else "",
            "slots": slots.format_ranges(each.slots) if each.slots else "",
        }
        # All nodes must forget it within a minute, or gossip adds it again. `redis-cli --cluster` would send the
        # password to the unknown node.
        server = case.want["hosts"].get(cluster.hosts[first], {}).get("redis", {})
        options = server.get("options", [])
        command = " ".join(
            [f"{get_flavor(server).name}-cli", *options, f"-u redis{'s' * ('--tls' in options)}://$node"]
        )
        fix = f"for node in {nodes}; do {command} cluster forget {quote_shell_argument(each.id)}; done"
        if each.lost:
            message = f"{cluster.name} still lists a failed node that is not in the inventory."
            yield case.make_finding("cluster-node-gone", cluster.hosts[first], message, evidence, fix)
        else:
            message = f"{cluster.name} has a node that is not in the inventory: {each.endpoint}."
            if each.slots:
                evidence["recovery"] = (
                    "CLUSTER FORGET would make the keys in its slots unavailable. If the node is yours, add it to "
                    "the inventory. playbooks/redis_remove.yml can then move its slots and remove it."
                )
                fix = format_redis_cli(get_expected_redis_instance(case, cluster.hosts[first]), "cluster nodes")
            yield case.make_finding("cluster-unknown-node", cluster.hosts[first], message, evidence, fix)


def _may_be_unresponsive_inventory_node(cluster, unknown):
    """Whether an unrecognized Redis Cluster node could be an inventory node that did not respond.

    The cluster lists nodes by IP address. If an unresponsive node has a DNS name in the inventory, only its port can be
    compared.
    """
    return any(
        endpoint not in cluster.now.ids and not normalize_ip(address) and unknown.endpoint.endswith(f" {port}")
        for endpoint in cluster.hosts
        for address, _sep, port in [endpoint.rpartition(" ")]
    )


def _check_cluster_membership(case, cluster):
    for endpoint in cluster.now.apart:
        message = f"The node has not joined {cluster.name}: it and the other nodes do not list each other."
        yield case.make_finding(
            "cluster-not-joined", cluster.hosts[endpoint], message, {}, case.format_playbook_command("redis")
        )


def _check_cluster_bus_reachability(case, cluster):
    """Report running Redis Cluster nodes whose cluster bus port is unreachable.

    Peers may not flag such a node as failed, because its outgoing connections still work.
    """
    ports = {node["endpoint"]: node["bus_port"] for node in cluster.want["nodes"]}
    # Prefer the views of healthy nodes, because an isolated node reports all others as unreachable.
    views = {endpoint: view for endpoint, view in cluster.views.items() if view["ok"]} or cluster.views
    for endpoint, host in cluster.hosts.items():
        name = cluster.now.ids.get(endpoint)
        if (
            case.is_server_responding(host, "redis") is False
            or endpoint in cluster.now.apart
            # The other nodes use a different address for it, which is reported as cluster-address.
            or _find_wrong_announced_address(cluster, endpoint)
        ):
            continue
        flags_by_peer = {
            cluster.hosts[each]: FAILURE_FLAGS & set(known["flags"])
            for each, view in views.items()
            if each != endpoint and (known := view["knows"].get(name)) and _is_cluster_bus_link_down(view, name, known)
        }
        if flags_by_peer:
            [first, *_others], flags = flags_by_peer, sorted(set().union(*flags_by_peer.values()))
            evidence = {"unreachable from": join_names(flags_by_peer), "flags": join_names(flags)}
            message = f"{host} is running, but other nodes cannot reach its cluster bus on port {ports[endpoint]}."
            fix = format_port_test_command(f"{endpoint.rsplit(' ', 1)[0]} {ports[endpoint]}")
            yield case.make_finding("cluster-bus-blocked", first, message, evidence, fix)


def _is_cluster_bus_link_down(view, name, known):
    return (
        not known["linked"]
        or FAILURE_FLAGS & set(known["flags"])
        or view["unanswered"].get(name, 0) > BUS_TIMEOUT_SECONDS
    )


def _check_cluster_state(case, cluster):
    """Report nodes in the state CLUSTERDOWN, unless the cause is uncovered slots, which are reported separately."""
    down = [
        cluster.hosts[endpoint]
        for endpoint, view in cluster.views.items()
        if not view["ok"] and endpoint not in cluster.now.apart
    ]
    has_uncovered_slots = bool(cluster.find_uncovered_slots())
    failed = [
        host
        for host in down
        if not (has_uncovered_slots and is_redis_setting_enabled(case, host, "cluster-require-full-coverage"))
    ]
    if failed:
        message = f"{join_names(failed)} of {cluster.name} reject{'s' * (len(failed) == 1)} all clients (CLUSTERDOWN)."
        evidence = {
            "still serving": join_names(each for each in map(cluster.hosts.get, cluster.views) if each not in down)
        }
        fix = format_redis_cli(get_expected_redis_instance(case, failed[0]), "cluster info")
        yield case.make_finding("cluster-down", failed[0], message, evidence, fix)


def _check_announced_addresses(case, cluster):
    for endpoint in cluster.views:
        announced = _find_wrong_announced_address(cluster, endpoint)
        if announced:
            message = "The node announces an address that differs from the inventory, and clients are redirected to it."
            evidence = {"announced": announced, "inventory": endpoint}
            yield case.make_finding(
                "cluster-address", cluster.hosts[endpoint], message, evidence, case.format_playbook_command("redis")
            )


def _find_wrong_announced_address(cluster, endpoint):
    """Return the endpoint that most peers list for a cluster node, or "" if it matches the inventory's `endpoint`.

    The result is also "" if the inventory uses a DNS name for the node.
    """
    name = cluster.now.ids.get(endpoint)
    others = [view["knows"] for other, view in cluster.views.items() if other != endpoint]
    known = collections.Counter(knows[name]["endpoint"] for knows in others if name in knows)
    announced = known.most_common(1)[0][0] if known else endpoint
    return announced if announced != endpoint and normalize_ip(endpoint.rsplit(" ", 1)[0]) else ""


def _check_cluster_bus_protection(case, cluster):
    """Report a cluster bus that neither a firewall nor TLS protects. The bus has no password authentication."""
    is_open = {node["host"]: has_unprotected_cluster_bus(case, node) for node in cluster.want["nodes"]}
    exposed = [host for host in (cluster.hosts[endpoint] for endpoint in cluster.views) if is_open[host]]
    if exposed:
        message = (
            f"The cluster bus of {cluster.name} is unprotected: any host that reaches it can join and take over slots."
        )
        ports = sorted({each["bus_port"] for each in cluster.want["nodes"]})
        members = sorted({each["address"] for each in cluster.want["nodes"]})
        evidence = {"ports": join_names(map(str, ports)), "restrict to": join_names(members)}
        yield case.make_finding("cluster-bus-open", exposed[0], message, evidence, "nft list ruleset")
