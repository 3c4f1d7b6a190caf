"""Validate the servers of each machine together: their names, paths, ports, memory and flavor.

Paths are normalized, and symlinks are resolved once the host has been inspected. Only paths that a server writes are
compared, because servers may share a key or a certificate.
"""

from __future__ import annotations

import itertools
import posixpath
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ...module_utils.host.endpoint import WILDCARD_TO_LOOPBACK
from ...module_utils.host.findings import Finding, Severity
from ...module_utils.redis import flavors
from ...module_utils.redis.inspection.spec import RedisObservation
from ..common.paths import normalize_path
from . import buffers, directives, schema
from .reporting import affect
from .spec import OFF, REQUIRED, Host, Instance, Sentinel, Spec, group_by_machine
from .tls import Observed

# The supported releases whose main archive has no Valkey.
RELEASES_WITHOUT_VALKEY = ("bullseye", "bookworm", "jammy")
# The attributes of an Instance whose variables configure the packages or the kernel.
MACHINE_VARIABLES = (
    "version",
    "package_source",
    "apt_repository",
    "package_hold",
    "unattended_upgrades",
    "tune_kernel",
)
# Another check refuses a URL with a login, without printing it.
URL_LOGIN = re.compile(r"(?<=://)\S*@")


@dataclass(frozen=True)
class ResourceUse:
    """A path or port that a server uses. `setting` is the variable or directive that determines it."""

    server: Instance | Sentinel
    setting: str
    value: str | int


def find_conflicts(spec: Spec, observed: Observed) -> Iterator[Finding]:
    """Yield an error for each instance name, path or port that two servers on one machine would both use."""
    machines, sentinels = group_by_machine(spec.instances.values()), group_by_machine(spec.sentinels.values())
    for (address, _port), instances in machines.items():
        for one, other in itertools.combinations(instances, 2):
            if one.instance_name == other.instance_name:
                problem = f"two instances on {address} are named '{one.instance_name}'"
                error = Finding("REDIS_INSTANCE_NAME_DUPLICATE", problem, "Rename one of them", "redis_instance")
                yield affect(error, [one.name, other.name])
    for machine in {**machines, **sentinels}:
        instances = machines.get(machine, [])
        uses = [use for each in instances for use in _list_instance_resources(each, observed)]
        uses_tls = any(each.tls == REQUIRED and each.mode.has_sentinels for each in instances)
        # A machine has one Sentinel for all of its deployments.
        for sentinel in sentinels.get(machine, [])[:1]:
            uses += _list_sentinel_resources(sentinel, uses_tls, observed)
        yield from _find_duplicates(uses)


def _find_duplicates(uses: Sequence[ResourceUse]) -> Iterator[Finding]:
    reported = set()
    for one, other in itertools.combinations(uses, 2):
        if one.value != other.value or (isinstance(one.value, int) and not _has_overlapping_bind_addresses(one, other)):
            continue
        hosts = one.server.name, other.server.name
        # Skip follow-up errors: a duplicate instance name or data directory implies duplicate files.
        within = [one.value, posixpath.dirname(one.value)] if isinstance(one.value, str) else [one.value]
        is_namesake = hosts[0] != hosts[1] and one.server.unit == other.server.unit
        if any((hosts, value) in reported for value in within) or (is_namesake and isinstance(one.value, str)):
            continue
        reported.add((hosts, one.value))
        is_swapped = one.server.is_declared(one.setting) and not other.server.is_declared(other.setting)
        yield affect(_describe_duplicate(other, one) if is_swapped else _describe_duplicate(one, other), hosts)


def _describe_duplicate(first: ResourceUse, second: ResourceUse) -> Finding:
    layer = first.server.find_layer(first.setting) if isinstance(first.server, Instance) else ""
    owner = f"{first.setting}{layer and f' in {layer}'} of {first.server.name}"
    problem = f"{second.value} is already used by {owner} on the same machine ({first.server.machine[0]})"
    remedy, where = "Change one of them", second.server.locate(second.setting)
    if isinstance(second.value, int):
        return Finding("REDIS_PORT_DUPLICATE", f"port {problem}", remedy, where)
    return Finding("REDIS_PATH_DUPLICATE", f"path {problem}", remedy, where)


def _has_overlapping_bind_addresses(*uses: ResourceUse) -> bool:
    one, other = ({address.lstrip("-") for address in use.server.bind} for use in uses)
    return bool(one & other or (one | other) & WILDCARD_TO_LOOPBACK.keys())


def _list_instance_resources(instance: Instance, observed: Observed) -> Iterator[ResourceUse]:
    """Yield the paths that an instance writes, starting with its data directory, and then its ports."""
    settings = instance.directives
    paths: dict[str, object] = {"redis_data_dir": instance.data_dir}
    for name in ("dbfilename", "appenddirname", "appendfilename"):
        file = settings.get(name) or directives.get_default(name, schema.load_directives(), None)
        paths[name] = posixpath.join(instance.data_dir, str(file))
    paths |= {"redis_log_file": instance.log_file, **{name: settings.get(name) for name in ("unixsocket", "aclfile")}}
    for name, path in paths.items():
        yield from _describe_path(instance, name, path, observed)
    yield ResourceUse(instance, "redis_port", instance.port)
    tls = (
        ("tls-port", instance.get_integer("tls-port")) if instance.tls == OFF else ("redis_tls_port", instance.tls_port)
    )
    yield from (ResourceUse(instance, name, port) for name, port in (tls, ("cluster-port", instance.bus_port)) if port)


def _list_sentinel_resources(sentinel: Sentinel, uses_tls: bool, observed: Observed) -> Iterator[ResourceUse]:
    yield ResourceUse(sentinel, "redis_sentinel_port", sentinel.port)
    if uses_tls:
        yield ResourceUse(sentinel, "redis_sentinel_tls_port", sentinel.tls_port)
    yield from _describe_path(sentinel, "redis_sentinel_log_file", sentinel.log_file, observed)


def _describe_path(server: Instance | Sentinel, name: str, path: object, observed: Observed) -> Iterator[ResourceUse]:
    if isinstance(path, str) and path:
        result = observed.get(server.name)
        yield ResourceUse(server, name, normalize_path(path, result.resolved_paths if result else None))


def check_memory(spec: Spec, observed: Observed) -> Iterator[Finding]:
    """Yield the problems of inspected machines whose instances may use more memory than is available."""
    for (address, _port), instances in group_by_machine(spec.instances.values()).items():
        total = next((result.facts.memory_mb for each in instances if (result := observed.get(each.name))), None)
        if total is None:
            continue
        limits = {each.name: each.maxmemory >> 20 for each in instances}
        for name, limit in limits.items():
            if limit == 0:
                problem = f"0 means no limit, so the server may use all memory of {address}"
                yield affect(
                    Finding("REDIS_MAXMEMORY_UNLIMITED", problem, "Set a limit", "maxmemory").as_warning(), [name]
                )
            if limit >= total:
                problem = f"{limit} MiB exceeds the memory of {address} ({total} MiB)"
                yield affect(Finding("REDIS_MAXMEMORY_EXCEEDS_RAM", problem, "Lower it", "maxmemory"), [name])
        for each in instances:
            yield from _check_unit_memory(each, observed.get(each.name))
        need = sum(map(_estimate_memory_mb, instances))
        if need > total > max(limits.values()):
            is_error = any(each.insufficient_memory_action == "refuse" for each in instances)
            finding = Finding(
                "REDIS_MEMORY_OVERCOMMITTED",
                f"the instances on {address} may need {need} MiB including headroom and replica buffers, "
                f"but the machine has {total} MiB",
                "Lower maxmemory, or set redis_insufficient_memory_action: warn",
                "maxmemory",
                Severity.CRITICAL if is_error else Severity.WARNING,
            )
            yield affect(finding, limits)


def _estimate_memory_mb(instance: Instance) -> int:
    extra = buffers.estimate_extra_mb(instance.directives) if instance.mode.linked else 0
    return (instance.maxmemory >> 20) * (100 + instance.memory_headroom_percent) // 100 + extra


def _check_unit_memory(instance: Instance, observed: RedisObservation | None) -> Iterator[Finding]:
    limit = observed.facts.unit_memory_mb.get(instance.unit) if observed else None
    need = _estimate_memory_mb(instance)
    if limit is None or need <= limit:
        return
    is_exceeded = instance.maxmemory >> 20 >= limit
    finding = Finding(
        "REDIS_MAXMEMORY_EXCEEDS_RAM" if is_exceeded else "REDIS_MEMORY_OVERCOMMITTED",
        f"the server may need {need} MiB including headroom and replica buffers, but systemd limits "
        f"{instance.unit} to {limit} MiB",
        "Lower maxmemory, or raise MemoryMax of the unit or its slice",
        "maxmemory",
        Severity.CRITICAL if is_exceeded or instance.insufficient_memory_action == "refuse" else Severity.WARNING,
    )
    yield affect(finding, [instance.name])


def check_flavors(spec: Spec, observed: Observed) -> Iterator[Finding]:
    """Yield an error if a machine lacks its flavor's packages or would get both flavors."""
    for host in spec.hosts.values():
        result = observed.get(host.name)
        if result and has_other_flavor_installed(host, result):
            installed = flavors.FLAVORS[result.installed_flavor]
            yield affect(flavors.describe_flavor_mismatch(host.flavor, installed), [host.name])
        elif host.flavor == flavors.VALKEY:
            yield from (affect(error, [host.name]) for error in _check_valkey_host(host, result))
    for (address, _port), hosts in group_by_machine(spec.hosts.values()).items():
        if len({each.flavor for each in hosts}) > 1:
            problem = f"redis_flavor differs between the hosts on {address}"
            yield affect(Finding("VAR_DIFFERS_BETWEEN_HOSTS", problem, "Use one flavor"), (each.name for each in hosts))


def check_shared_variables(spec: Spec) -> Iterator[Finding]:
    """Yield an error for each variable of a whole machine that differs between its instances."""
    for (address, _port), instances in group_by_machine(spec.instances.values()).items():
        for name in MACHINE_VARIABLES:
            values = {each.name: getattr(each, name) for each in instances}
            if any(value != values[instances[0].name] for value in values.values()):
                listed = ", ".join(f"{URL_LOGIN.sub('', repr(value))} for {host}" for host, value in values.items())
                problem = f"redis_{name} applies to the whole machine {address}, but is {listed}"
                remedy = "Set one value for all of these hosts, for example in group_vars/redis"
                yield affect(Finding("VAR_DIFFERS_BETWEEN_HOSTS", problem, remedy), values)


def has_other_flavor_installed(host: Host, observed: RedisObservation | None) -> bool:
    """Whether an inspected host has the server of another flavor than its redis_flavor."""
    return observed is not None and observed.installed_flavor not in ("", host.flavor.name)


def _check_valkey_host(host: Host, observed: RedisObservation | None) -> Iterator[Finding]:
    where = host.locate("redis_flavor")
    if host.package_source == "redis.io":
        remedy = "Set redis_package_source to distribution or repository"
        yield Finding("REDIS_FLAVOR_UNAVAILABLE", "packages.redis.io has no Valkey", remedy, where)
    release = observed.facts.release if observed and not (observed.installed_flavor or observed.facts.offered) else ""
    if host.package_source == "distribution" and release in RELEASES_WITHOUT_VALKEY:
        yield Finding(
            "REDIS_FLAVOR_UNAVAILABLE",
            f"the APT sources of this {release} host have no Valkey",
            "Use Debian 13, enable backports, or set redis_package_source: repository",
            where,
        )
