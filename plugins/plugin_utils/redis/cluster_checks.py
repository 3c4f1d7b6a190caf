"""Validate the inventory of a Redis Cluster: its instances, their placement and its risks."""

from __future__ import annotations

import collections
from collections.abc import Iterable, Iterator

from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_count
from ...module_utils.redis.cluster import placement
from ...module_utils.redis.cluster.spec import Member
from ..common.validation import parse_integer_or_default
from .cluster_bus import find_invalid_sources
from .deployments import Deployment
from .reporting import affect
from .spec import BUS_PORT_OFFSET, DeploymentSpec, Instance

# Fewer primaries have no majority after one of them fails.
MIN_PRIMARIES = 3
MAX_PORT = 65535
# In milliseconds. A fork, a slow command or CPU contention can block a server for several hundred.
MIN_FAILURE_TIMEOUT_MS = 1000


def validate_cluster(deployment: Deployment, spec: DeploymentSpec) -> Iterator[Finding]:
    """Validate a Redis Cluster's size, placement and settings."""
    nodes, replicas = deployment.cluster_nodes, deployment.replicas
    where = spec.first.locate("redis_cluster_replicas")
    if replicas < 0:
        yield Finding("VAR_OUT_OF_RANGE", f"must be 0 or more, not {replicas}", subject=where)
        return
    for instance, node in zip(spec.instances, nodes):
        yield from _validate_instance(deployment, instance, node)
        yield from find_invalid_sources(instance)
    wanted = placement.compute_primary_count(len(nodes), replicas)
    if wanted < MIN_PRIMARIES:
        yield Finding(
            "CLUSTER_TOO_FEW_PRIMARIES",
            f"{len(nodes)} instances with {format_count(replicas, 'replica')} per primary give {wanted} primaries. "
            "That is too few to keep a majority for a failover when one primary fails",
            f"Use at least {MIN_PRIMARIES * (replicas + 1)} instances, or fewer replicas. For a single primary, "
            "change redis_mode from cluster to standalone, replication or sentinel",
            where,
        )
        return
    yield from _validate_placement(nodes, wanted, replicas)
    yield from (risk.as_warning() for risk in _find_risks(deployment, spec))


def _find_risks(deployment: Deployment, spec: DeploymentSpec) -> Iterator[Finding]:
    first, nodes = spec.first, deployment.cluster_nodes
    if not first.directives.get("save") and first.directives.get("appendonly") not in (True, "yes"):
        yield Finding(
            "REDIS_PERSISTENCE_DISABLED",
            "persistence is disabled (no save, no appendonly). A primary that restarts within cluster-node-timeout "
            "comes back empty, and its replicas then lose their data too",
            "Keep at least one `save` rule",
        )
    for warning in check_failure_timeout(first.get_integer("cluster-node-timeout")):
        yield warning.about(first.locate("cluster-node-timeout"))
    if deployment.replicas == 0:
        machines = len({node.machine for node in nodes})
        yield Finding(
            "CLUSTER_NO_REPLICAS",
            f"with 0 replicas, the failure of one of the {machines} machines loses about 1/{machines} of the keys",
            "For automatic failover, set it to 1 and add one host per primary",
            subject=first.locate("redis_cluster_replicas"),
        )


def check_failure_timeout(timeout: int) -> Iterator[Finding]:
    """Yield a warning if a failure detection timeout, in milliseconds, is too short."""
    if timeout < MIN_FAILURE_TIMEOUT_MS:
        yield Finding(
            "REDIS_FAILURE_TIMEOUT_SHORT",
            f"a primary that is busy for only {timeout} ms would be considered down",
            f"Use a timeout of {MIN_FAILURE_TIMEOUT_MS} ms or more",
        ).as_warning()


def _validate_instance(deployment: Deployment, instance: Instance, node: Member) -> Iterator[Finding]:
    """Yield an error if a node's bus port or settings are invalid in a cluster."""
    if node.bus_port > MAX_PORT:
        yield Finding(
            "CLUSTER_BUS_PORT_INVALID",
            f"the cluster bus port of {instance.name} would be {node.bus_port}, its port plus {BUS_PORT_OFFSET}",
            f"Use a port up to {MAX_PORT - BUS_PORT_OFFSET}, or set cluster-port (Redis 7.0 or later)",
            instance.locate("redis_port"),
        )
    if parse_integer_or_default(instance.directives.get("databases"), 1) != 1:
        yield Finding(
            "CLUSTER_MULTIPLE_DATABASES",
            "has no effect in a Cluster, where Cistern supports only database 0",
            "Remove this setting, and separate applications by key prefix or by deployment",
            instance.locate("databases"),
        )
    if parse_integer_or_default(instance.directives.get("cluster-databases"), 1) > 1:
        yield Finding(
            "CLUSTER_MULTIPLE_DATABASES",
            "Cistern moves and restores only database 0 of a Cluster, so keys in the others could be lost",
            "Remove this setting. Running nodes keep it until their other databases are empty; see "
            "docs/redis/valkey.md#several-databases-in-a-cluster",
            instance.locate("cluster-databases"),
        )
    if (min_replicas := instance.get_integer("min-replicas-to-write")) > deployment.replicas:
        yield Finding(
            "REDIS_MIN_REPLICAS_UNSATISFIABLE",
            f"is {min_replicas}, but each primary has {format_count(deployment.replicas, 'replica')} "
            "(redis_cluster_replicas), so all writes would be rejected",
            "Lower the setting, or add hosts and raise redis_cluster_replicas",
            subject=instance.locate("min-replicas-to-write"),
        )
    if instance.cluster_replaces and instance.cluster_replaces not in deployment.gone:
        yield Finding(
            "CLUSTER_REPLACED_HOST_UNKNOWN",
            f"{instance.cluster_replaces} is not another host of this deployment",
            f"Set it to the host that {instance.name} replaces, or remove it if the replacement is complete",
            instance.locate("redis_cluster_replaces"),
        )


def _validate_placement(nodes: list[Member], wanted: int, replicas: int) -> Iterator[Finding]:
    primaries = placement.select_primaries(nodes, wanted)
    machines = collections.Counter(node.machine for node in nodes if node.endpoint in primaries)
    machine, most = machines.most_common(1)[0]
    name, spread = machine.split(" ")[0], "Spread the hosts over more machines"
    if len(machines) < MIN_PRIMARIES:
        yield Finding(
            "CLUSTER_TOO_FEW_MACHINES",
            f"the cluster's {wanted} primaries are on {format_count(len(machines), 'machine')}, so no failover is "
            f"possible if {name} fails",
            f"Spread the hosts over at least {MIN_PRIMARIES} machines",
        )
        return
    if 2 * most >= wanted:
        problem = f"{name} has {most} of {wanted} primaries, so no failover is possible if it fails"
        yield Finding("CLUSTER_PRIMARIES_CONCENTRATED", problem, spread)
    follows = placement.assign_replicas(nodes, primaries, replicas, {})
    if problem := _describe_shared_failure_domain(nodes, follows, wanted, "machine"):
        yield Finding("CLUSTER_REPLICA_SAME_MACHINE", problem, spread)
    elif problem := _describe_shared_failure_domain(nodes, follows, wanted, "zone"):
        yield Finding(
            "CLUSTER_REPLICA_SAME_ZONE", problem, "Spread the hosts over more zones (redis_zone)"
        ).as_warning()


def _describe_shared_failure_domain(
    nodes: list[Member], follows: dict[str, str], primaries: int, domain: placement.Domain
) -> str:
    """Return "" if no replica shares the failure domain with its primary."""
    colocated = placement.find_replicas_in_failure_domain_of_primary(nodes, follows, domain)
    if not colocated:
        return ""
    hosts = {node.endpoint: node.host for node in nodes}
    pairs = ", ".join(f"{hosts[replica]} of {hosts[primary]}" for replica, primary in colocated[:4])
    percent = round(100 * len({primary for _replica, primary in colocated}) / primaries)
    return f"a replica would share a {domain} with its primary ({pairs}), which puts {percent} % of the keys at risk"


def find_cluster_variables_on_non_cluster_hosts(instances: Iterable[Instance]) -> Iterator[Finding]:
    """Yield an error for each host that sets redis_cluster_replaces but is not in a cluster."""
    for each in instances:
        if each.cluster_replaces and not each.mode.has_slots:
            error = Finding(
                "REDIS_REPLACE_NEEDS_CLUSTER",
                "requires redis_mode: cluster",
                "In other modes, add the new host and remove the old one with cistern.core.redis_remove "
                "-e cistern_target=<old host>",
                each.locate("redis_cluster_replaces"),
            )
            yield affect(error, [each.name])
