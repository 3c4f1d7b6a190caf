"""Validate the inventory of a Redis Cluster: its instances, their placement and its risks."""

from __future__ import annotations

import collections

from ...module_utils.host.endpoint import normalize_ip
from ...module_utils.host.codes import add_context_to_message
from ...module_utils.host.endpoint import normalize_host_name
from ...module_utils.redis import modes
from ...module_utils.redis.cluster import placement
from ..common.validation import format_variable_with_location, parse_integer_or_default
from . import tls
from .instance import BUS_PORT_OFFSET

# Fewer primaries have no majority after one of them fails.
MIN_PRIMARIES = 3
MAX_PORT = 65535
# In milliseconds. A fork, a slow command or CPU contention can block a server for several hundred.
MIN_FAILURE_TIMEOUT_MS = 1000


def validate_cluster(deployment, members, options):
    """Validate a Redis Cluster's size, placement and settings, and yield (is_error, message).

    `members` are the cluster's Instances.
    """
    nodes, replicas = deployment["nodes"], deployment["replicas"]
    where = format_variable_with_location(members[0], "redis_cluster_replicas")
    if replicas < 0:
        yield True, f"[VAR_OUT_OF_RANGE] {where}: must be 0 or more, not {replicas}"
        return
    yield from _validate_instances(deployment, members, options)
    wanted = placement.compute_primary_count(len(nodes), replicas)
    if wanted < MIN_PRIMARIES:
        need = MIN_PRIMARIES * (replicas + 1)
        yield (
            True,
            f"[CLUSTER_TOO_FEW_PRIMARIES] {where}: {len(nodes)} instances with {_format_replica_count(replicas)} per "
            f"primary give {wanted} primaries. That is too few to keep a majority for a failover when one primary "
            f"fails. Use at least {need} instances, or fewer replicas",
        )
        return
    yield from _validate_replica_placement(nodes, wanted, replicas)
    settings = members[0].get_merged_directives()
    if not settings.get("save") and settings.get("appendonly") not in (True, "yes"):
        yield (
            False,
            "[REDIS_PERSISTENCE_DISABLED] persistence is disabled (no save, no appendonly). A primary that restarts "
            "within cluster-node-timeout comes back empty, and its replicas then lose their data too. Keep at least "
            "one `save` rule",
        )
    for text in check_failure_timeout(
        parse_integer_or_default(settings.get("cluster-node-timeout"), MIN_FAILURE_TIMEOUT_MS)
    ):
        yield False, add_context_to_message(members[0].locate_setting_in_inventory("cluster-node-timeout")[0], text)
    ports = sorted({str(node["bus_port"]) for node in nodes if not node["guarded"]})
    # With TLS, joining requires a certificate from the CA (clusterAcceptHandler in src/cluster.c).
    if ports and not tls.has_tls_between_servers(deployment["tls"]):
        yield (
            False,
            "[CLUSTER_BUS_UNPROTECTED] the cluster bus has no authentication, "
            f"so any host that can reach port {' or '.join(ports)} of a node can join and take over slots. "
            "Set cistern_firewall: true, or restrict the port yourself (docs/firewall.md)",
        )
    machines = len({node["machine"] for node in nodes})
    if replicas == 0:
        yield (
            False,
            f"[CLUSTER_NO_REPLICAS] {where}: with 0 replicas, the failure of one of the {machines} machines loses "
            f"about 1/{machines} of the keys",
        )


def check_failure_timeout(timeout):
    """Yield a warning if a failure detection timeout, in milliseconds, is too short."""
    if timeout < MIN_FAILURE_TIMEOUT_MS:
        yield (
            f"[REDIS_FAILURE_TIMEOUT_SHORT] a primary that is busy for only {timeout} ms would be considered down. "
            f"Use a timeout of {MIN_FAILURE_TIMEOUT_MS} ms or more"
        )


def _format_replica_count(count):
    return f"{count} replica{'' if count == 1 else 's'}"


def _validate_instances(deployment, members, options):
    """Yield (is_error, message) for each node whose address, bus port or settings are invalid in a cluster."""
    for each, node in zip(members, deployment["nodes"]):
        settings, replaced = each.get_merged_directives(), each.values.get("redis_cluster_replaces")
        if normalize_host_name(node["address"]) != "localhost" and normalize_ip(node["address"]) is None:
            yield (
                True,
                f"[CLUSTER_ADDRESS_NOT_IP] {each.locate_setting_in_inventory('redis_address')[0]}: "
                f"{each.name} has the host name {node['address']}, but cluster nodes "
                "identify each other by IP address. Use the IP address",
            )
        if node["bus_port"] > MAX_PORT:
            yield (
                True,
                f"[CLUSTER_BUS_PORT_INVALID] {each.locate_setting_in_inventory('redis_port')[0]}: "
                f"the cluster bus port of {each.name} would be {node['bus_port']}, "
                f"its port plus 10000. Use a port up to {MAX_PORT - BUS_PORT_OFFSET}, or set cluster-port "
                "(Redis 7.0 or later)",
            )
        if parse_integer_or_default(settings.get("databases"), 1) != 1:
            yield (
                True,
                f"[CLUSTER_MULTIPLE_DATABASES] {each.locate_setting_in_inventory('databases')[0]}: "
                "Redis Cluster supports only database 0. Remove this setting, "
                "and separate applications by key prefix or by deployment",
            )
        min_replicas = parse_integer_or_default(settings.get("min-replicas-to-write"), 0)
        if min_replicas > deployment["replicas"]:
            yield (
                True,
                f"[REDIS_MIN_REPLICAS_UNSATISFIABLE] {each.locate_setting_in_inventory('min-replicas-to-write')[0]}: "
                f"is {min_replicas}, but each primary has {_format_replica_count(deployment['replicas'])} "
                "(redis_cluster_replicas), so all writes would be rejected",
            )
        if replaced and replaced not in deployment["gone"]:
            yield (
                True,
                f"[CLUSTER_REPLACED_HOST_UNKNOWN] {each.locate_setting_in_inventory('redis_cluster_replaces')[0]}: "
                f"{replaced} is not another host of this deployment. Set it to the host that "
                f"{each.name} replaces, or remove it if the replacement is complete",
            )


def _validate_replica_placement(nodes, wanted, replicas):
    primaries = placement.select_primaries(nodes, wanted)
    machines = collections.Counter(node["machine"] for node in nodes if node["endpoint"] in primaries)
    machine, most = machines.most_common(1)[0]
    name = machine.split(" ")[0]
    if len(machines) < MIN_PRIMARIES:
        yield (
            True,
            f"[CLUSTER_TOO_FEW_MACHINES] the cluster's {wanted} primaries are on {len(machines)} "
            f"machine{'s' if len(machines) > 1 else ''}, so no failover is possible if {name} fails. Spread the hosts "
            f"over at least {MIN_PRIMARIES} machines",
        )
        return
    if 2 * most >= wanted:
        yield (
            True,
            f"[CLUSTER_PRIMARIES_CONCENTRATED] {name} has {most} of {wanted} primaries, "
            "so no failover is possible if it fails. Spread the hosts over more machines",
        )
    follows = placement.assign_replicas(nodes, primaries, replicas, {})
    hosts = {node["endpoint"]: node["host"] for node in nodes}
    for is_error, code, domain, remedy in (
        (True, "[CLUSTER_REPLICA_SAME_MACHINE]", "machine", "Spread the hosts over more machines"),
        (False, "[CLUSTER_REPLICA_SAME_ZONE]", "zone", "Spread the hosts over more zones (redis_zone)"),
    ):
        colocated = placement.find_replicas_in_failure_domain_of_primary(nodes, follows, domain)
        if colocated:
            pairs = ", ".join(f"{hosts[replica]} of {hosts[primary]}" for replica, primary in colocated[:4])
            percent = round(100 * len({primary for _replica, primary in colocated}) / wanted)
            yield (
                is_error,
                f"{code} a replica would share a {domain} with its primary ({pairs}), which puts "
                f"{percent} % of the keys at risk. {remedy}",
            )
            return


def find_cluster_variables_on_non_cluster_hosts(instances):
    """Yield (is_error, message, hosts) for each host that sets redis_cluster_replaces but is not in a cluster."""
    for each in instances:
        if each.values.get("redis_cluster_replaces") and not modes.get_mode_by_name(each.get_redis_mode()).has_slots:
            yield (
                True,
                f"[REDIS_REPLACE_NEEDS_CLUSTER] {each.locate_setting_in_inventory('redis_cluster_replaces')[0]}: "
                "requires redis_mode: cluster. "
                "In other modes, add the new host and remove the old one with playbooks/redis_remove.yml",
                [each.name],
            )
