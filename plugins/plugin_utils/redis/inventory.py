"""What is wrong with the inventory of Redis instances: each for itself, and all of them on their machines."""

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
    """Return (errors, warnings), each a list of sentences; the same sentence of several hosts stands once.

    `sentinel_hosts` are the hosts of the group redis_sentinel; of those that are no instance, only the variables count.
    `deployments` are what they make up, unless that is what the inventory says.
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
    alone = list(sentinels_alone(instances, sentinel_hosts, declared))
    for sentinel_host in alone:
        for text in redis_certificates.problems(sentinel_host):
            errors.setdefault(text, []).append(sentinel_host.name)
    for text, names in _duplicates(instances, sentinel_hosts, redis_deployments.sentinels(declared), options):
        errors.setdefault(text, []).extend(names)
    for refuse, text, names in _memory(instances, options):
        (errors if refuse else warnings).setdefault(text, []).extend(names)
    of_deployments = redis_deployment_checks.check(instances, sentinel_hosts, declared, options)
    buses = redis_advisories.open_buses(declared)
    holes = [found for host in [*instances, *alone] for found in redis_advisories.problems(host, buses)]
    ending = redis_certificates.risks([*instances, *alone])
    for refuse, text, names in [*of_deployments, *holes, *ending, *redis_backup.check(instances)]:
        (errors if refuse else warnings).setdefault(text, []).extend(names)
    return _with_hosts(errors, instances), _with_hosts(warnings, instances)


def sentinels_alone(instances, sentinel_hosts, declared):
    """Yield the hosts with a Sentinel and no instance, with TLS and CA of the first deployment there that has it."""
    by_name = {instance.name: instance for instance in instances}
    with_tls: dict = {}
    for each in declared.values():
        for sentinel in each["sentinels"] if each["tls"] != redis_tls.OFF else ():
            with_tls.setdefault(sentinel["host"], by_name[each["nodes"][0]["host"]])
    for host in sentinel_hosts:
        if host.name not in by_name:
            values, authority = {**host.values, "redis_tls": redis_tls.OFF}, ""
            if first := with_tls.get(host.name):
                # it shows its certificate to servers that ask for one
                values.update(
                    redis_tls=first.tls(), redis_mode=first.mode(), redis_tls_clients=first.shown_by_clients()
                )
                # The key is validated on the instances.
                authority, certificate = first.locate_authority()
                values.update(redis_ca_certificate=certificate, redis_ca_key="")
            found = None if not host.sentinel else redis_tls.REQUIRED if host.sentinel["tls"] else redis_tls.OFF
            yield host._replace(authority=authority, values=values, tls_found=found)


def machines(instances, playing):
    """Return {host: {is_owner, is_first, unnamed, tcp_backlog}}: who acts for its machine, and what all need together.

    `playing` are the hosts of this run: one of them acts, but all instances of the machine are counted. `is_first` are
    those that act for their deployment there.
    """
    declared, playing = {}, set(playing)
    for group in _by_machine(instances).values():
        backlog = max(integer(instance.directives().get("tcp-backlog"), 511) for instance in group)
        unnamed = any("redis_deployment" in each.values and not each.values.get("redis_instance") for each in group)
        owner = next((instance.name for instance in group if instance.name in playing), None)
        firsts = {each.values.get("redis_deployment"): each.name for each in reversed(group) if each.name in playing}
        for instance in group:
            acts = {"is_owner": instance.name == owner, "is_first": instance.name in firsts.values()}
            declared[instance.name] = {**acts, "unnamed": unnamed, "tcp_backlog": backlog}
    return declared


def _with_hosts(found, instances):
    everyone = {instance.name for instance in instances}
    return [
        text if len(everyone) > 1 and everyone <= set(names) else f"{text} [{', '.join(dict.fromkeys(names))}]"
        for text, names in found.items()
    ]


def _by_machine(instances):
    groups: dict = {}
    for instance in instances:
        groups.setdefault(instance.machine, []).append(instance)
    return groups


def _duplicates(instances, sentinel_hosts, sentinels, options):
    """Two instances of a machine must differ in name, and in every path and port that is one instance's."""
    for (machine, _port), group in _by_machine(instances).items():
        for one, other in itertools.combinations(group, 2):
            name = one.get("redis_instance", options)
            if name == other.get("redis_instance", options):
                text = (
                    f"[REDIS_INSTANCE_NAME_DUPLICATE] redis_instance: '{name}' names two instances on {machine}; "
                    "give one of them another name"
                )
                yield text, [one.name, other.name]
    everyone = {each.name: each for each in [*sentinel_hosts, *instances]}
    for group in _by_machine(everyone.values()).values():
        yield from redis_sharing.shared(group, sentinels, options)


def _memory(instances, options):
    """Yield (refuse, sentence, names) where a machine may not have the memory that its instances may take."""
    for group in _by_machine(instances).values():
        total = next((instance.facts["memory_mb"] for instance in group if instance.facts), None)
        limits = {instance.name: instance.maxmemory() >> 20 for instance in group}
        if total is None:
            continue
        for name, limit in limits.items():
            if limit == 0:
                yield (
                    False,
                    "[REDIS_MAXMEMORY_UNLIMITED] maxmemory: 0 sets no limit, "
                    f"the server may take all memory of {group[0].machine[0]}; write one",
                    [name],
                )
            if limit >= total:
                yield (
                    True,
                    f"[REDIS_MAXMEMORY_EXCEEDS_RAM] maxmemory: {limit} MiB is more than {group[0].machine[0]} has "
                    f"({total} MiB); write less",
                    [name],
                )
        need = sum(
            limits[instance.name] * (100 + integer(instance.get("redis_memory_headroom", options), 30)) // 100
            for instance in group
        )
        if need > total and max(limits.values()) < total:
            refuse = any(instance.get("redis_memory_policy", options) == "refuse" for instance in group)
            yield (
                refuse,
                (
                    f"[REDIS_MEMORY_OVERCOMMITTED] maxmemory: the instances of {group[0].machine[0]} may need {need} "
                    "MiB with their headroom, "
                    f"and it has {total} MiB; "
                    "write less, or redis_memory_policy: warn"
                ),
                list(limits),
            )
