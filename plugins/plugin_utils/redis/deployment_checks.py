"""Validate each deployment as a whole: consistency between its instances, its replication and its risks."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.host import versions
from ...module_utils.host.endpoint import convert_to_connect_address, is_loopback
from ...module_utils.host.findings import Finding
from ...module_utils.redis import flavors
from ...module_utils.redis.inspection.spec import RedisObservation
from . import cluster_checks, sentinel_checks
from .deployments import Deployment, Deployments, select_linked
from .instance_checks import get_redis_version
from .reporting import affect
from .spec import OFF, DeploymentSpec, Instance, Spec
from .tls import Observed

# These variables must be equal on all hosts of a deployment. Instance has an attribute for each.
DEPLOYMENT_VARIABLES = (
    *("redis_mode", "redis_password", "redis_initial_primary", "redis_sentinel_quorum", "redis_sentinel_config"),
    *("redis_cluster_replicas", "redis_auto_rebalance", "redis_users", "redis_users_policy"),
    *("redis_tls", "redis_tls_clients", "redis_ca_dir", "redis_default_user", "redis_sentinel_master_name"),
    *("redis_ca_certificate", "redis_ca_key", "redis_external_primary"),
)
# Redis 7.4 introduced RDB format 12. Valkey reads the formats of Redis up to 11 (RDB_VERSION in src/rdb.h).
LAST_COMPATIBLE_REDIS = (7, 2)


def validate_deployments(spec: Spec, deployments: Deployments) -> Iterator[Finding]:
    """Yield the errors and warnings of each deployment."""
    for name, each in spec.deployments.items():
        for finding in _validate_deployment(each, deployments[name]):
            yield affect(finding.about(f"deployment {name}"), each.instance_hosts)


def _validate_deployment(spec: DeploymentSpec, deployment: Deployment) -> Iterator[Finding]:
    if any(each.external_primary for each in spec.instances):
        from . import following  # Few inventories need it.

        yield from following.validate_variable(spec, deployment)
    if not spec.mode.linked:
        # An invalid redis_mode is reported separately.
        is_valid = not any("redis_mode" in each.declared.broken for each in spec.instances)
        if is_valid and any(each.mode.linked for each in spec.instances):
            yield _describe_mismatch("redis_mode")
        return
    yield from map(_describe_mismatch, _list_differing_variables(spec))
    if deployment.initial is None:
        yield _describe_unknown_primary(spec)
    yield from filter(None, map(_validate_address, spec.instances))
    yield from _validate_capacity(spec)
    for each in spec.instances:
        yield from _validate_replication(each)
    if spec.mode.has_slots:
        yield from cluster_checks.validate_cluster(deployment, spec)
        return
    yield from (risk.as_warning() for risk in _find_risks(spec))
    if spec.mode.has_sentinels:
        yield from sentinel_checks.validate_sentinels(spec)


def _describe_mismatch(variable: str) -> Finding:
    problem = f"{variable} differs between its hosts"
    return Finding("VAR_DIFFERS_BETWEEN_HOSTS", problem, "Set it once, in the deployment's group_vars")


def _list_differing_variables(spec: DeploymentSpec) -> Iterator[str]:
    for variable in DEPLOYMENT_VARIABLES:
        members = [each for each in spec.instances if variable not in each.declared.broken]
        if variable == "redis_ca_dir" and not any(each.is_declared(variable) for each in members):
            # The default depends on the inventory source of the host, which matters only with TLS.
            members = [each for each in members if each.tls != OFF]
        values = [getattr(each, variable.removeprefix("redis_")) for each in members]
        if any(value != values[0] for value in values):
            yield variable


def _validate_address(instance: Instance) -> Finding | None:
    name, address = instance.name, instance.address
    if is_loopback(convert_to_connect_address(address)):
        problem = f"{name} has the address {address}, which other hosts cannot reach"
        return Finding("REDIS_ADDRESS_LOOPBACK", problem, "Set its redis_address")
    if all(is_loopback(each.lstrip("-")) for each in instance.bind):
        problem, where = f"{name} listens only on loopback", instance.locate("redis_bind")
        return Finding("REDIS_BIND_LOOPBACK_ONLY", problem, f"Add {address} to this list", where)
    return None


def find_unresolved_names(spec: Spec) -> Iterator[Finding]:
    """Yield one error for all members whose DNS name does not have exactly one usable address."""
    problems = {
        each.name: f"{each.given_address} ({', '.join(each.dns_answers) or 'no non-loopback address'})"
        for each in spec.servers
        if each.dns_answers is not None and not each.resolved_address
    }
    if problems:
        names = ", ".join(dict.fromkeys(problems.values()))
        hosts = ", ".join(problems)
        yield Finding(
            "REDIS_ADDRESS_UNRESOLVED",
            f"the controller cannot resolve these names to one IP address each: {names}",
            f"For {hosts}, set redis_address to the IP address at which the other members reach the host",
            subject="redis_address",
        )


def _describe_unknown_primary(spec: DeploymentSpec) -> Finding:
    primary = spec.initial_primary
    inventory = spec.first.variables.inventory
    where = spec.first.locate("redis_initial_primary")
    if primary in inventory and primary not in inventory.groups["redis"] and primary not in inventory.targets:
        hosts = ",".join([primary, *spec.instance_hosts])
        return Finding(
            "REDIS_PRIMARY_OUTSIDE_PLAY",
            f"{primary} is not in this play, but a primary and its replicas are configured together",
            f"Replace their plays with one that has `hosts: {hosts}`, `redis_mode: {spec.mode.name}` and "
            f"`redis_initial_primary: {primary}`. If the inventory has a group redis, put all of them in it",
            subject=where,
        )
    return Finding(
        "REDIS_INITIAL_PRIMARY_UNKNOWN",
        f"{primary} is not a host of this deployment",
        "Use the inventory name of one of its hosts. A primary and its replicas belong in the same play",
        subject=where,
    )


def _validate_capacity(spec: DeploymentSpec) -> Iterator[Finding]:
    limits = {each.name: each.maxmemory for each in spec.instances}
    biggest = max(limits, key=lambda host: limits[host] or float("inf"))
    for host, limit in limits.items():
        if limit and (limits[biggest] == 0 or limit < limits[biggest]):
            yield Finding(
                "REDIS_MAXMEMORY_MISMATCH",
                f"maxmemory on {host} is {limit >> 20} MiB, but on {biggest} it is "
                f"{limits[biggest] >> 20 or 'unlimited'}, so {host} may be unable to hold a full copy of the data",
                "Use the same value for both",
            )
    needed, replicas = max(each.get_integer("min-replicas-to-write") for each in spec.instances), len(limits) - 1
    if needed > replicas and not spec.mode.has_slots:
        yield Finding(
            "REDIS_MIN_REPLICAS_UNSATISFIABLE",
            f"min-replicas-to-write is {needed}, but there are {replicas} replicas, so all writes would be rejected",
            "Add a replica, or lower the setting in redis_config. To replace the only replica, exchange its host in "
            "the inventory and run cistern.core.site",
        )


def _validate_replication(instance: Instance) -> Iterator[Finding]:
    """Yield an error for each setting that breaks replication only at the next reconnection, restart or failover.

    Existing replication links keep working, so a run would otherwise succeed with these settings.
    """
    for name in ("tls-replication", "tls-cluster"):
        if str(instance.directives.get(name)).lower() in ("yes", "true"):
            yield Finding(
                "TLS_REPLICATION_PLAIN_PORT",
                "replicas would use TLS on the primary's plain port, and could not reconnect",
                "Remove this setting; clients can still use tls-port",
                instance.locate(name),
            )
    ping, limit = instance.get_integer("repl-ping-replica-period"), instance.get_integer("repl-timeout")
    if limit <= ping:
        yield Finding(
            "REDIS_REPL_TIMEOUT_SHORT",
            f"is {limit} s, but the primary pings every {ping} s (repl-ping-replica-period), so replication would "
            "time out repeatedly",
            "Set it higher than the ping period",
            instance.locate("repl-timeout"),
        )


def _find_risks(spec: DeploymentSpec) -> Iterator[Finding]:
    """Yield the risks to the availability and the data of a replicated deployment."""
    count, settings = len(spec.instances), spec.first.directives
    if count == 1:
        problem = "has only one instance, so no failover is possible"
        yield Finding(
            "REDIS_SINGLE_INSTANCE", problem, "Add a host to its group, and configure all members in one play"
        )
    if count == 2 and spec.first.get_integer("min-replicas-to-write") == 1:
        yield Finding(
            "REDIS_MIN_REPLICAS_NO_SPARE",
            "has one replica and min-replicas-to-write is 1, so writes are rejected whenever that replica is down",
            "Add a third host, or set min-replicas-to-write: 0 in redis_group_config",
        )
    if not settings.get("save") and settings.get("appendonly") not in (True, "yes"):
        yield Finding(
            "REDIS_PERSISTENCE_DISABLED",
            "persistence is disabled (no save, no appendonly). A primary that restarts within "
            "down-after-milliseconds comes back empty, and its replicas then lose their data too",
            "Keep at least one `save` rule",
        )
    barred = [each.name for each in spec.instances if not _is_promotable(each)]
    if spec.mode.has_sentinels and count > 1 and count - len(barred) < 2:
        yield Finding(
            "REDIS_NO_PROMOTABLE_REPLICA",
            f"replica-priority is 0 or replica-announced is no on {', '.join(barred)}, so no replica could be "
            "promoted if the primary fails",
            "Remove the setting from at least one of them",
        )


def _is_promotable(instance: Instance) -> bool:
    """Sentinel does not promote a replica with priority 0, and does not discover one that is not announced."""
    settings = instance.directives
    name = "slave-priority" if settings.get("replica-priority") is None else "replica-priority"
    return instance.get_integer(name) != 0 and str(settings.get("replica-announced")).lower() not in ("no", "false")


def find_duplicate_endpoints(deployments: Deployments) -> Iterator[Finding]:
    by_endpoint: dict[str, list[str]] = {}
    for deployment in select_linked(deployments).values():
        for node in deployment.nodes:
            by_endpoint.setdefault(node.endpoint, []).append(node.host)
    for endpoint, hosts in by_endpoint.items():
        if len(hosts) > 1:
            problem = f"{' and '.join(hosts)} have the same endpoint, {endpoint}"
            remedy = "Give each a different address or port"
            yield affect(Finding("REDIS_ENDPOINT_DUPLICATE", problem, remedy, "redis_address"), hosts)


def check_migrations_to_valkey(spec: Spec, observed: Observed) -> Iterator[Finding]:
    """Check each deployment with both flavors, in which Valkey replicates from the existing Redis servers."""
    for name, each in spec.deployments.items():
        if each.mode.linked and len({instance.flavor for instance in each.instances}) > 1:
            yield from (finding.about(f"deployment {name}") for finding in _check_migration(each, observed))


def _check_migration(spec: DeploymentSpec, observed: Observed) -> Iterator[Finding]:
    if spec.mode.has_slots:
        error = Finding(
            "REDIS_FLAVOR_INCOMPATIBLE",
            "a cluster cannot mix Redis and Valkey, because Redis may reject the keys of a slot that moves from Valkey",
            "Restore a backup into a new Valkey cluster instead (docs/redis/valkey.md)",
        )
        yield affect(error, spec.instance_hosts)
        return
    for each in spec.instances:
        if each.flavor == flavors.REDIS and (reason := _explain_incompatibility(each, observed.get(each.name))):
            yield affect(Finding("REDIS_FLAVOR_INCOMPATIBLE", reason, "See docs/redis/valkey.md"), [each.name])
    warning = Finding(
        "REDIS_FLAVOR_MIXED",
        "it has Redis and Valkey members. Once Valkey is the primary, a Redis replica may be unable to resynchronize",
        "Switch over to a Valkey member, then remove the Redis members (docs/redis/valkey.md)",
    )
    yield affect(warning.as_warning(), spec.instance_hosts)


def _explain_incompatibility(member: Instance, observed: RedisObservation | None) -> str:
    """Return why a Redis instance cannot be in a deployment with Valkey members, or ""."""
    if observed and flavors.REDIS.server not in observed.facts.packages:
        return "a new member must use redis_flavor: valkey, because Redis may be unable to load the data of Valkey"
    for version in filter(None, (get_redis_version(member, observed), member.pinned_version)):
        if versions.parse_series(version) > LAST_COMPATIBLE_REDIS:
            return f"Valkey cannot load the data of Redis {version}; it replicates only from Redis 7.2 and earlier"
    return ""
