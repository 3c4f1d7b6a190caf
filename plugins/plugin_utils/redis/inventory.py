"""Validate the Redis inventory: each instance, each machine and each deployment."""

import itertools

from ...module_utils.host.codes import extract_error_code
from ..common.validation import Unverified, parse_integer_or_default
from . import backup, certificates, deployment_checks, flavor_checks, resource_conflicts, tls, users
from . import deployments as redis_deployments
from .instance import Instance
from .variables import (
    get_redis_version,
    reject_redis_downgrade,
    validate_data_and_log_paths,
    validate_instance_variables,
    validate_redis_conf_settings,
)

__all__ = ["Instance", "validate_inventory", "describe_machine_wide_settings"]


def validate_inventory(
    instances, options, schema, sentinel_hosts=(), deployments=None, is_adoption=False, offline=False
):
    """Validate the Redis inventory and return (errors, warnings).

    A message that applies to several hosts appears once, and lists them. `sentinel_hosts` are the hosts of the group
    redis_sentinel. `deployments` is the result of build_deployments(), and is computed here if it is omitted.
    `is_adoption` means that the settings come from running servers.
    `offline` means that no inspection of the hosts follows.
    """
    errors: dict = {}
    warnings: dict = {}
    optional = {name: {**option, "required": False} for name, option in options.items()}
    instance_names = {instance.name for instance in instances}
    for sentinel_host in sentinel_hosts:
        if sentinel_host.name not in instance_names:
            for text in validate_instance_variables(sentinel_host, optional):
                errors.setdefault(text, []).append(sentinel_host.name)
    for instance in instances:
        is_installed = is_adoption or instance.flavor.server in (instance.facts or {}).get("packages", ())
        problems = [
            *validate_instance_variables(instance, options),
            *validate_redis_conf_settings(instance, schema),
            *validate_data_and_log_paths(instance, options),
            *backup.validate_backup(instance),
            *users.validate_users(instance, schema),
            *tls.validate_tls(instance, options, get_redis_version(instance)),
            *certificates.find_certificate_errors(instance),
            *reject_redis_downgrade(instance),
            *(instance.facts or {}).get("wrong", []),
        ]
        for text in users.find_users_that_can_redirect_sentinels(instance):
            warnings.setdefault(text, []).append(instance.name)
        # An installed server has already decided.
        problems = [text for text in problems if not (is_installed and isinstance(text, Unverified))]
        is_invalid = not all(isinstance(text, Unverified) for text in problems)
        for text in problems:
            # An unlisted value is usually a mistake, so it accompanies other errors. An unlisted name is usually valid.
            if not isinstance(text, Unverified) or (
                is_invalid and not extract_error_code(text).startswith("REDIS_DIRECTIVE_")
            ):
                errors.setdefault(text, []).append(instance.name)
            elif instance.facts or offline:
                warnings.setdefault(text, []).append(instance.name)
    declared = deployments or redis_deployments.build_deployments(instances, sentinel_hosts, options)
    sentinel_only = list(list_sentinel_only_hosts(instances, sentinel_hosts, declared))
    for sentinel_host in sentinel_only:
        for text in certificates.find_certificate_errors(sentinel_host):
            errors.setdefault(text, []).append(sentinel_host.name)
    for text, names in _find_name_path_and_port_conflicts(
        instances, sentinel_hosts, redis_deployments.list_sentinels(declared), options
    ):
        errors.setdefault(text, []).extend(names)
    for is_error, text, names in _check_instances_fit_in_memory(instances, options):
        (errors if is_error else warnings).setdefault(text, []).extend(names)
    deployment_problems = deployment_checks.validate_deployments(instances, sentinel_hosts, declared, options)
    certificate_warnings = certificates.find_certificate_warnings([*instances, *sentinel_only])
    for is_error, text, names in [
        *flavor_checks.check_flavors(instances, sentinel_hosts),
        *deployment_problems,
        *certificate_warnings,
        *backup.check_repositories(instances),
    ]:
        (errors if is_error else warnings).setdefault(text, []).extend(names)
    return _append_host_names_to_messages(errors, instances), _append_host_names_to_messages(warnings, instances)


def list_sentinel_only_hosts(instances, sentinel_hosts, declared):
    """Yield the Sentinel-only hosts, each with the TLS settings and CA of the first TLS deployment it monitors."""
    by_name = {instance.name: instance for instance in instances}
    with_tls: dict = {}
    for each in declared.values():
        for sentinel in each["sentinels"] if each["tls"] != tls.OFF else ():
            with_tls.setdefault(sentinel["host"], by_name[each["nodes"][0]["host"]])
    for host in sentinel_hosts:
        if host.name not in by_name:
            values, authority = {**host.values, "redis_tls": tls.OFF}, ""
            if first := with_tls.get(host.name):
                # The Sentinel presents its certificate to servers that require mTLS.
                values.update(
                    redis_tls=first.get_tls_setting(),
                    redis_mode=first.get_redis_mode(),
                    redis_tls_clients=first.get_client_authentication(),
                )
                # The key is validated on the instances.
                authority, certificate = first.get_ca_directory_and_certificate()
                values.update(redis_ca_certificate=certificate, redis_ca_key="")
            yield host._replace(authority=authority, values=values)


def describe_machine_wide_settings(instances, playing):
    """Return {inventory host: the Redis settings that depend on all instances of its machine}.

    `playing` lists the hosts in the play. The settings are:

    * is_owner: whether this host applies the machine-wide settings. One host in the play does so for each machine.
    * is_first: whether this host acts for its deployment on this machine. One host in the play does so.
    * unnamed: whether any instance on the machine uses the package's default systemd unit.
    * tcp_backlog: the highest tcp-backlog of the machine's instances.
    """
    declared, playing = {}, set(playing)
    for group in _group_instances_by_machine(instances).values():
        backlog = max(
            parse_integer_or_default(instance.get_merged_directives().get("tcp-backlog"), 511) for instance in group
        )
        unnamed = any("redis_deployment" in each.values and not each.values.get("redis_instance") for each in group)
        owner = next((instance.name for instance in group if instance.name in playing), None)
        firsts = {each.values.get("redis_deployment"): each.name for each in reversed(group) if each.name in playing}
        for instance in group:
            roles = {"is_owner": instance.name == owner, "is_first": instance.name in firsts.values()}
            declared[instance.name] = {**roles, "unnamed": unnamed, "tcp_backlog": backlog}
    return declared


def _append_host_names_to_messages(found, instances):
    all_hosts = {instance.name for instance in instances}
    return [
        str(text) if len(all_hosts) > 1 and all_hosts <= set(names) else f"{text} [{', '.join(dict.fromkeys(names))}]"
        for text, names in found.items()
    ]


def _group_instances_by_machine(instances):
    groups: dict = {}
    for instance in instances:
        groups.setdefault(instance.machine, []).append(instance)
    return groups


def _find_name_path_and_port_conflicts(instances, sentinel_hosts, sentinels, options):
    """Yield (error, hosts) if Redis instances on the same machine have the same name, path or port."""
    for (machine, _port), group in _group_instances_by_machine(instances).items():
        for one, other in itertools.combinations(group, 2):
            name = one.get("redis_instance", options)
            if name == other.get("redis_instance", options):
                text = (
                    f"[REDIS_INSTANCE_NAME_DUPLICATE] redis_instance: two instances on {machine} are named '{name}'. "
                    "Rename one of them"
                )
                yield text, [one.name, other.name]
    by_name = {each.name: each for each in [*sentinel_hosts, *instances]}
    for group in _group_instances_by_machine(by_name.values()).values():
        yield from resource_conflicts.find_path_and_port_conflicts(group, sentinels, options)


def _check_instances_fit_in_memory(instances, options):
    """Yield (is_error, message, hosts) for machines whose instances may use more memory than is available."""
    for group in _group_instances_by_machine(instances).values():
        total = next((instance.facts["memory_mb"] for instance in group if instance.facts), None)
        limits = {instance.name: instance.get_maxmemory_bytes() >> 20 for instance in group}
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
            limits[instance.name]
            * (100 + parse_integer_or_default(instance.get("redis_memory_headroom_percent", options), 30))
            // 100
            for instance in group
        )
        if need > total and max(limits.values()) < total:
            is_error = any(instance.get("redis_insufficient_memory_action", options) == "refuse" for instance in group)
            yield (
                is_error,
                (
                    f"[REDIS_MEMORY_OVERCOMMITTED] maxmemory: the instances on {group[0].machine[0]} may need {need} "
                    f"MiB including headroom, but the machine has {total} MiB. Lower maxmemory, or set "
                    "redis_insufficient_memory_action: warn"
                ),
                list(limits),
            )
