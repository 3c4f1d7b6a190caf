"""Detect paths and ports that two servers on one machine would both use.

Paths are normalized, and symlinks are resolved once the host has been inspected. Only paths that a server writes are
compared, because servers may share a key or a certificate.
"""

import itertools
import posixpath
import typing

from ...module_utils.host.codes import add_context_to_message
from ...module_utils.host.endpoint import WILDCARD_TO_LOOPBACK
from ...module_utils.redis import modes
from ..common.paths import normalize_path
from ..common.validation import parse_integer_or_default


class ResourceUse(typing.NamedTuple):
    """A path or port that a server uses. `where` labels its variable, and `written` is false for a default."""

    host: str
    where: str
    written: bool
    value: typing.Union[str, int]
    addresses: frozenset = frozenset()


def find_path_and_port_conflicts(members, sentinels, options):
    """Yield (error, hosts) for each path or port that two servers on one machine would both use.

    `sentinels` contains the hosts that run a Sentinel.
    """
    names = {each.name: each.get("redis_instance", options) for each in members}
    instances = [each for each in members if "redis_deployment" in each.values]
    claims = [
        claim
        for each in instances
        for claim in [*_list_paths_written_by_instance(each), *_list_instance_ports(each, options)]
    ]
    # A machine has one Sentinel for all of its deployments.
    uses_tls = any(
        each.get_tls_setting() == "required" and modes.get_mode_by_name(each.get_redis_mode()).has_sentinels
        for each in instances
    )
    for each in [each for each in members if each.name in sentinels][:1]:
        claims += _list_sentinel_ports_and_paths(each, options, uses_tls)
    reported = set()
    for one, other in itertools.combinations(claims, 2):
        own = one.host == other.host and one.where == other.where
        if own or type(one.value) is not type(other.value) or one.value != other.value:
            continue
        if isinstance(one.value, int) and not _has_overlapping_bind_addresses(one.addresses, other.addresses):
            continue
        # Skip follow-up errors: a duplicate instance name or data directory implies duplicate files.
        within = [one.value, posixpath.dirname(one.value)] if isinstance(one.value, str) else [one.value]
        if any((one.host, other.host, value) in reported for value in within) or (
            one.host != other.host and isinstance(one.value, str) and names[one.host] == names[other.host]
        ):
            continue
        reported.add((one.host, other.host, one.value))
        first, second = (other, one) if one.written and not other.written else (one, other)
        what = "[REDIS_PORT_DUPLICATE] port" if isinstance(one.value, int) else "[REDIS_PATH_DUPLICATE] path"
        taken = f"is already used by {first.where.split(' (')[0]} of {first.host}"
        machine = members[0].machine[0]
        text = f"{what} {second.value} {taken} on the same machine ({machine}). Change one of them"
        yield add_context_to_message(second.where, text), list(dict.fromkeys([one.host, other.host]))


def _has_overlapping_bind_addresses(one, other):
    return bool(one & other or one & set(WILDCARD_TO_LOOPBACK) or other & set(WILDCARD_TO_LOOPBACK))


def _list_paths_written_by_instance(instance):
    """Yield the paths that an instance writes, starting with its data directory."""
    settings = instance.get_merged_directives()
    directory = instance.get_data_dir()
    yield _describe_path_usage(instance, "redis_data_dir", directory)
    for name, usual in (
        ("dbfilename", "dump.rdb"),
        ("appenddirname", "appendonlydir"),
        ("appendfilename", "appendonly.aof"),
    ):
        yield _describe_path_usage(instance, name, posixpath.join(directory, str(settings.get(name) or usual)))
    yield _describe_path_usage(instance, "redis_log_file", instance.get_log_file_path())
    for name in ("unixsocket", "aclfile"):
        yield _describe_path_usage(instance, name, settings.get(name))


def _describe_path_usage(instance, name, path):
    where, written = instance.locate_setting_in_inventory(name)
    paths = (instance.facts or {}).get("paths", {})
    # An unset path gets a unique placeholder, so that it never conflicts.
    value = normalize_path(path, paths) if isinstance(path, str) and path else f"{name} of {instance.name}"
    return ResourceUse(instance.name, where, written, value)


def _list_instance_ports(instance, options):
    addresses = _normalize_bind_addresses(instance.list_bind_addresses())
    where, written = instance.locate_setting_in_inventory("redis_port")
    yield ResourceUse(
        instance.name, where, written, parse_integer_or_default(instance.get("redis_port", options), 0), addresses
    )
    own = instance.get_tls_setting() == "off"
    tls = (
        parse_integer_or_default(instance.get_merged_directives().get("tls-port"), 0)
        if own
        else instance.get_tls_port(options)
    )
    if tls:
        where, written = instance.locate_setting_in_inventory("tls-port" if own else "redis_tls_port")
        yield ResourceUse(instance.name, where, written, tls, addresses)
    bus = instance.get_cluster_bus_port(options)
    if bus:
        where, written = instance.locate_setting_in_inventory("cluster-port")
        yield ResourceUse(instance.name, where, written, bus, addresses)


def _list_sentinel_ports_and_paths(instance, options, uses_tls):
    bind = instance.values.get("redis_sentinel_bind")
    addresses = _normalize_bind_addresses(bind if isinstance(bind, list) else ["127.0.0.1", instance.get_address()])
    where, written = instance.locate_setting_in_inventory("redis_sentinel_port")
    yield ResourceUse(
        instance.name,
        where,
        written,
        parse_integer_or_default(instance.get("redis_sentinel_port", options), 0),
        addresses,
    )
    if uses_tls:
        where, written = instance.locate_setting_in_inventory("redis_sentinel_tls_port")
        yield ResourceUse(instance.name, where, written, instance.get_sentinel_tls_port(options), addresses)
    default = f"{instance.flavor.log_directory}/{instance.flavor.sentinel}.log"
    yield _describe_path_usage(
        instance, "redis_sentinel_log_file", instance.values.get("redis_sentinel_log_file", default)
    )


def _normalize_bind_addresses(addresses):
    return frozenset(str(address).lstrip("-") for address in addresses)
