"""Validate the Redis inventory: each instance, each machine and each deployment."""

import itertools

from ansible_collections.cistern.core.plugins.plugin_utils.common.validation import integer
from ansible_collections.cistern.core.plugins.plugin_utils.redis import advisories as redis_advisories
from ansible_collections.cistern.core.plugins.plugin_utils.redis import backup as redis_backup
from ansible_collections.cistern.core.plugins.plugin_utils.redis import certificates as redis_certificates
from ansible_collections.cistern.core.plugins.plugin_utils.redis import deployment_checks as redis_deployment_checks
from ansible_collections.cistern.core.plugins.plugin_utils.redis import deployments as redis_deployments
from ansible_collections.cistern.core.plugins.plugin_utils.redis import sharing as redis_sharing
from ansible_collections.cistern.core.plugins.plugin_utils.redis import tls as redis_tls
from ansible_collections.cistern.core.plugins.plugin_utils.redis import users as redis_users
from ansible_collections.cistern.core.plugins.plugin_utils.redis.instance import Instance
from ansible_collections.cistern.core.plugins.plugin_utils.redis.variables import (
    downgrade,
    folders,
    problems,
    settings,
    version_of,
)

__all__ = ["Instance", "check", "machines"]


def check(instances, options, schema, sentinel_hosts=(), deployments=None):
    """Return (errors, warnings). A message that applies to several hosts appears once, and lists them.

    `sentinel_hosts` are the hosts of the group redis_sentinel. `deployments` defaults to those that the instances and
    Sentinels form.
    """
    errors: dict = {}
    warnings: dict = {}
    optional = {name: {**option, "required": False} for name, option in options.items()}
    instance_names = {instance.name for instance in instances}
    for sentinel_host in sentinel_hosts:
        if sentinel_host.name not in instance_names:
            for text in problems(sentinel_host, optional):
                errors.setdefault(text, []).append(sentinel_host.name)
    for instance in instances:
        for text in [
            *problems(instance, options),
            *settings(instance, schema),
            *folders(instance, options),
            *redis_backup.problems(instance),
            *redis_users.problems(instance, schema),
            *redis_tls.problems(instance, options, version_of(instance)),
            *redis_certificates.problems(instance),
            *downgrade(instance),
            *(instance.facts or {}).get("wrong", []),
        ]:
            errors.setdefault(text, []).append(instance.name)
    declared = deployments or redis_deployments.deployments(instances, sentinel_hosts, options)
    sentinel_only = list(sentinels_alone(instances, sentinel_hosts, declared))
    for sentinel_host in sentinel_only:
        for text in redis_certificates.problems(sentinel_host):
            errors.setdefault(text, []).append(sentinel_host.name)
    for text, names in _duplicates(instances, sentinel_hosts, redis_deployments.sentinels(declared), options):
        errors.setdefault(text, []).extend(names)
    for is_error, text, names in _memory(instances, options):
        (errors if is_error else warnings).setdefault(text, []).extend(names)
    deployment_problems = redis_deployment_checks.check(instances, sentinel_hosts, declared, options)
    buses = redis_advisories.open_buses(declared)
    vulnerabilities = [
        found for host in [*instances, *sentinel_only] for found in redis_advisories.problems(host, buses)
    ]
    certificate_warnings = redis_certificates.risks([*instances, *sentinel_only])
    for is_error, text, names in [
        *deployment_problems,
        *vulnerabilities,
        *certificate_warnings,
        *redis_backup.check(instances),
    ]:
        (errors if is_error else warnings).setdefault(text, []).extend(names)
    return _with_hosts(errors, instances), _with_hosts(warnings, instances)


def sentinels_alone(instances, sentinel_hosts, declared):
    """Yield the Sentinel-only hosts, with the TLS settings and CA of their first deployment that uses TLS."""
    by_name = {instance.name: instance for instance in instances}
    with_tls: dict = {}
    for each in declared.values():
        for sentinel in each["sentinels"] if each["tls"] != redis_tls.OFF else ():
            with_tls.setdefault(sentinel["host"], by_name[each["nodes"][0]["host"]])
    for host in sentinel_hosts:
        if host.name not in by_name:
            values, authority = {**host.values, "redis_tls": redis_tls.OFF}, ""
            if first := with_tls.get(host.name):
                # The Sentinel presents its certificate to servers that require mTLS.
                values.update(
                    redis_tls=first.tls(), redis_mode=first.mode(), redis_tls_clients=first.shown_by_clients()
                )
                # The key is validated on the instances.
                authority, certificate = first.locate_authority()
                values.update(redis_ca_certificate=certificate, redis_ca_key="")
            found = None if not host.sentinel else redis_tls.REQUIRED if host.sentinel["tls"] else redis_tls.OFF
            yield host._replace(authority=authority, values=values, tls_found=found)


def machines(instances, playing):
    """Return {host: {is_owner, is_first, unnamed, tcp_backlog}}. `playing` contains the hosts of this run.

    One host of the run acts for its machine (`is_owner`), and one for its deployment on that machine (`is_first`).
    `unnamed` is true if an instance uses the package's default unit, and `tcp_backlog` is the machine's highest. These
    two cover all instances, regardless of --limit.
    """
    declared, playing = {}, set(playing)
    for group in _by_machine(instances).values():
        backlog = max(integer(instance.directives().get("tcp-backlog"), 511) for instance in group)
        unnamed = any("redis_deployment" in each.values and not each.values.get("redis_instance") for each in group)
        owner = next((instance.name for instance in group if instance.name in playing), None)
        firsts = {each.values.get("redis_deployment"): each.name for each in reversed(group) if each.name in playing}
        for instance in group:
            roles = {"is_owner": instance.name == owner, "is_first": instance.name in firsts.values()}
            declared[instance.name] = {**roles, "unnamed": unnamed, "tcp_backlog": backlog}
    return declared


def _with_hosts(found, instances):
    all_hosts = {instance.name for instance in instances}
    return [
        text if len(all_hosts) > 1 and all_hosts <= set(names) else f"{text} [{', '.join(dict.fromkeys(names))}]"
        for text, names in found.items()
    ]


def _by_machine(instances):
    groups: dict = {}
    for instance in instances:
        groups.setdefault(instance.machine, []).append(instance)
    return groups


def _duplicates(instances, sentinel_hosts, sentinels, options):
    """Yield (error, hosts) for instances of one machine that share a name, a path or a port."""
    for (machine, _port), group in _by_machine(instances).items():
        for one, other in itertools.combinations(group, 2):
            name = one.get("redis_instance", options)
            if name == other.get("redis_instance", options):
                text = (
                    f"[REDIS_INSTANCE_NAME_DUPLICATE] redis_instance: two instances on {machine} are named '{name}'. "
                    "Rename one of them"
                )
                yield text, [one.name, other.name]
    by_name = {each.name: each for each in [*sentinel_hosts, *instances]}
    for group in _by_machine(by_name.values()).values():
        yield from redis_sharing.shared(group, sentinels, options)


def _memory(instances, options):
    """Yield (is_error, message, hosts) for machines whose instances may use more memory than is available."""
    for group in _by_machine(instances).values():
        total = next((instance.facts["memory_mb"] for instance in group if instance.facts), None)
        limits = {instance.name: instance.maxmemory() >> 20 for instance in group}
        if total is None:
            continue
        for name, limit in limits.items():
            if limit == 0:
                yield (
                    False,
                    "[REDIS_MAXMEMORY_UNLIMITED] maxmemory: 0 means no limit, "
                    f"so the server may use all memory of {group[0].machine[0]}. Set a limit",
                    [name],
                )
            if limit >= total:
                yield (
                    True,
                    f"[REDIS_MAXMEMORY_EXCEEDS_RAM] maxmemory: {limit} MiB exceeds the memory of {group[0].machine[0]} "
                    f"({total} MiB). Lower it",
                    [name],
                )
        need = sum(
            limits[instance.name] * (100 + integer(instance.get("redis_memory_headroom", options), 30)) // 100
            for instance in group
        )
        if need > total and max(limits.values()) < total:
            is_error = any(instance.get("redis_memory_policy", options) == "refuse" for instance in group)
            yield (
                is_error,
                (
                    f"[REDIS_MEMORY_OVERCOMMITTED] maxmemory: the instances on {group[0].machine[0]} may need {need} "
                    f"MiB including headroom, but the machine has {total} MiB. "
                    "Lower it, or set redis_memory_policy: warn"
                ),
                list(limits),
            )
