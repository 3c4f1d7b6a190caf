"""Compare the variables with the values that the instances were installed with.

A deleted variable has its default, so these checks also detect a variable that is missing by mistake.
"""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.host.endpoint import has_address_overlap, is_loopback, normalize_ip
from ...module_utils.host.findings import Finding
from ...module_utils.host.quoting import quote_yaml
from ...module_utils.redis import modes
from ...module_utils.redis.instance.results import InstalledInstance, InstanceReport
from ...module_utils.redis.tls import DIRECTORY
from .deployments import Deployments
from .reporting import affect, merge_hosts
from .spec import OFF, OPTIONS, Instance, Sentinel, Spec
from .tls import Observed, get_instance_report

RESTORE = "create a new deployment and restore a backup into it (docs/recovery/redis-restore.md)"


def _list_reports(spec: Spec, observed: Observed) -> Iterator[tuple[Instance, InstanceReport]]:
    for name, instance in spec.instances.items():
        if report := get_instance_report(observed, name):
            yield instance, report


# -- Variables that are fixed after creation


def find_changes_of_fixed_variables(spec: Spec, observed: Observed) -> list[Finding]:
    """Return an error for each change of redis_deployment, redis_instance or redis_mode that a run cannot make."""
    found = [
        affect(error, [instance.name])
        for instance, report in _list_reports(spec, observed)
        for error in (
            _compare_with_own_files(instance, report.installed)
            if report.installed
            else _find_previous_name(spec, instance, report.other_installed)
        )
    ]
    return merge_hosts(found, spec.instances)


def _compare_with_own_files(instance: Instance, installed: InstalledInstance) -> Iterator[Finding]:
    if installed.deployment not in ("", instance.deployment):
        alternative = f"To use another name, {RESTORE}"
        yield _refuse(instance, "redis_deployment", installed.deployment, instance.deployment, alternative)
    if not _can_convert(modes.get_mode_by_name(installed.mode), instance.mode):
        alternative = f"To use {instance.mode.name} mode, {RESTORE}"
        yield _refuse(instance, "redis_mode", installed.mode, instance.mode.name, alternative)


def _can_convert(old: modes.Mode, new: modes.Mode) -> bool:
    """A run adds replication and Sentinels. It removes neither, and moves no keys into or out of a cluster."""
    return (
        old.has_slots == new.has_slots and old.replicated <= new.replicated and old.has_sentinels <= new.has_sentinels
    )


def _find_previous_name(spec: Spec, instance: Instance, others: list[InstalledInstance]) -> Iterator[Finding]:
    """Yield an error if a new instance would start beside one of its deployment that no inventory host describes."""
    declared = {each.instance_name for each in spec.instances.values() if each.machine == instance.machine}
    # Separate plays may each install an instance without naming a deployment.
    has_default_name = instance.deployment == OPTIONS["redis_deployment"]["default"]
    for other in others:
        if other.deployment != instance.deployment or other.name in declared:
            continue
        if not has_default_name or instance.local_port in other.ports:
            alternative = (
                "To use another name, add a host with that name and its own redis_port, and then remove the previous "
                "host with cistern.core.redis_remove. The data moves only if the new host replicates it"
            )
            yield _refuse(instance, "redis_instance", other.name, instance.instance_name, alternative)


def _refuse(instance: Instance, variable: str, old: str, new: str, alternative: str) -> Finding:
    previous, wanted = (quote_yaml(value) if value else "''" for value in (old, new))
    state = f"is {wanted}" if instance.is_declared(variable) else f"is not set and defaults to {wanted}"
    return Finding(
        "REDIS_VARIABLE_FIXED",
        f"{state}, but the server was installed with {previous}, and a run cannot make this change",
        f"Set `{variable}: {previous}`. {alternative}",
        instance.locate(variable),
    )


# -- Listen addresses


def find_listener_errors(spec: Spec, observed: Observed) -> list[Finding]:
    """Return an error for each server that would not listen on an address that its peers or clients use."""
    found = [
        affect(error, [instance.name])
        for instance, report in _list_reports(spec, observed)
        if report.installed and (error := _check_deleted_bind(instance, "redis_bind", report.installed.bind))
    ]
    for server in spec.servers:
        result = observed.get(server.name)
        if isinstance(server, Sentinel) and result and result.sentinel:
            error = _check_deleted_bind(server, "redis_sentinel_bind", result.sentinel.bind)
            found += [affect(error, [server.name])] if error else []
        # An operation may inspect only the Sentinel of a host.
        is_skipped = result is not None and result.sentinel is not None and result.instance is None
        is_member = isinstance(server, Sentinel) or (server.mode.linked and not is_skipped)
        if is_member and result and result.facts.usage:
            error = _check_address_is_bound(server, result.facts.usage.local_addresses)
            found += [affect(error, [server.name])] if error else []
    return merge_hosts(found, spec.instances)


def _select_external(bind: list[str]) -> list[str]:
    return [each for each in bind if not is_loopback(each.removeprefix("-"))]


def _check_deleted_bind(server: Instance | Sentinel, variable: str, installed: list[str]) -> Finding | None:
    """The default has at most one external address, which changes with redis_address."""
    external = _select_external(installed)
    is_wildcard = any(each.removeprefix("-") in ("*", "::*", "0.0.0.0", "::") for each in external)
    if not is_wildcard and len(external) <= len(_select_external(server.bind)):
        return None
    if server.is_declared(variable):
        return None
    previous, default = (f"[{', '.join(map(quote_yaml, each))}]" for each in (installed, server.bind))
    return Finding(
        "REDIS_BIND_DELETED",
        f"is not set and defaults to {default}, but the server listens on {previous}, so clients could be cut off",
        f"Set `{variable}: {previous}`. To close the other addresses, set `{variable}: {default}` for one run",
        variable,
    )


def _check_address_is_bound(server: Instance | Sentinel, local_addresses: list[str]) -> Finding | None:
    """With a mapped port or an address of another machine (NAT), connections may arrive at any external address."""
    if server.announce_port or has_address_overlap(server.bind, server.address):
        return None
    if normalize_ip(server.address) not in local_addresses and _select_external(server.bind):
        return None
    variable = "redis_sentinel_bind" if isinstance(server, Sentinel) else "redis_bind"
    return Finding(
        "REDIS_ADDRESS_NOT_BOUND",
        f"is [{', '.join(server.bind)}], but the other members connect to {server.address} (redis_address)",
        "Add the address at which their connections arrive, or delete the variable",
        server.locate(variable),
    )


# -- Disabled features


def warn_of_leftovers(spec: Spec, deployments: Deployments, observed: Observed) -> list[Finding]:
    """Return a warning that lists what remains of each feature that this run disables."""
    found = []
    for instance, report in _list_reports(spec, observed):
        if report.tls not in ("", OFF) and not deployments[instance.deployment].has_tls:
            directory = f"{DIRECTORY}/{instance.deployment}"
            warning = Finding(
                "TLS_FILES_KEPT",
                f"this run disables TLS for {instance.deployment}. Its hosts keep their keys and certificates in "
                f"{directory}, and the controller keeps the CA",
                f"To delete the hosts' files afterwards, run `rm -r {directory}` on them",
                "redis_tls",
            )
            found.append(affect(warning.as_warning(), [instance.name]))
        if (result := observed[instance.name]) and result.needs_changes.get("backup_left"):
            state = f"/var/lib/cistern/redis-backup/{instance.service_name}"
            warning = Finding(
                "BACKUP_DISABLED",
                f"is not set, so this run removes the backup jobs of {instance.deployment} and the hosts' copies of "
                f"the repository password. The repository and {state} remain, as do the files that all backup jobs of "
                "a machine share: /etc/cistern/cistern-backup.password, /etc/sysusers.d/cistern-backup.conf, the user "
                "cistern-backup and the programs",
                f"Keep the repository password for restores. To delete the jobs' state, run `rm -r {state}`",
                "redis_backup",
            )
            found.append(affect(warning.as_warning(), [instance.name]))
        cache_jobs = {f"/etc/cistern/cache-{job}-{instance.service_name}.json" for job in ("warm", "metrics")}
        if result and cache_jobs.intersection(result.facts.programs) and not instance.has_cache_families:
            warning = Finding(
                "CACHE_DISABLED",
                f"is empty, so the cache role removes the cache jobs of {instance.deployment}. It keeps the files that "
                "all cache jobs of a machine share: /etc/sysusers.d/cistern-warm.conf, "
                "/etc/sysusers.d/cistern-report.conf, /var/lib/cistern/cache-warm and "
                "/usr/local/lib/cistern/programs/cache",
                "On a machine without other cache jobs, you can delete them and run `userdel cistern-warm`",
                "cache_families",
            )
            found.append(affect(warning.as_warning(), [instance.name]))
    return merge_hosts(found, spec.instances)
