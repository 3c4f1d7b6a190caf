"""Validate redis_flavor: one flavor per machine, and both in a deployment only while it migrates to Valkey."""

import re

from ...module_utils.host.codes import add_context_to_message
from ...module_utils.redis import flavors, modes
from ...module_utils.redis.runtime import parse_major_minor_version
from ..common.validation import format_variable_with_location
from .deployments import group_by_deployment
from .variables import get_pinned_version, get_redis_version

# Redis 7.4 introduced RDB format 12. Valkey reads the formats of Redis up to 11 (RDB_VERSION in src/rdb.h).
LAST_COMPATIBLE_REDIS = [7, 2]
# The supported releases whose main archive has no Valkey.
RELEASES_WITHOUT_VALKEY = ("bullseye", "bookworm", "jammy")


def check_flavors(instances, sentinel_hosts):
    """Yield (is_error, message, hosts) for each problem with redis_flavor. The arguments are lists of Instance."""
    machines: dict = {}
    for each in {each.name: each for each in [*sentinel_hosts, *instances]}.values():
        machines.setdefault(each.machine, []).append(each)
        for text in _check_host(each):
            yield True, text, [each.name]
    for (address, _port), hosts in machines.items():
        if _is_mixed(hosts):
            text = f"[VAR_DIFFERS_BETWEEN_HOSTS] redis_flavor differs between the hosts on {address}. Use one flavor"
            yield True, text, [each.name for each in hosts]
    for name, members in group_by_deployment(instances).items():
        if members[0].is_in_replicated_or_cluster_mode() and _is_mixed(members):
            for is_error, text, hosts in _check_migration(members):
                yield is_error, add_context_to_message(f"deployment {name}", text), hosts


def _is_mixed(hosts):
    return len({each.flavor for each in hosts}) > 1


def has_other_flavor_installed(host):
    """Whether an inspected host has the server of another flavor than its redis_flavor."""
    return (host.facts or {}).get("flavor", "") not in ("", host.flavor.name)


def _check_host(host):
    if has_other_flavor_installed(host):
        yield flavors.describe_flavor_mismatch(host.flavor, flavors.FLAVORS[host.facts["flavor"]])
    elif host.flavor == flavors.VALKEY:
        yield from _check_valkey_host(host)


def _check_valkey_host(host):
    facts, source = host.facts or {}, host.values.get("redis_package_source", "distribution")
    unavailable = f"[REDIS_FLAVOR_UNAVAILABLE] {format_variable_with_location(host, 'redis_flavor')}:"
    if source == "redis.io":
        yield f"{unavailable} packages.redis.io has no Valkey. Set redis_package_source to distribution or repository"
    is_available = facts.get("flavor") or facts.get("offered")
    if source == "distribution" and facts.get("release") in RELEASES_WITHOUT_VALKEY and not is_available:
        yield (
            f"{unavailable} the APT sources of this {facts['release']} host have no Valkey. Use Debian 13, enable "
            "backports, or set redis_package_source: repository"
        )
    if re.match(r"(/var)?/run/redis\b", str(host.get_merged_directives().get("unixsocket"))):
        yield (
            f"[REDIS_PATH_OUTSIDE_SANDBOX] {host.locate_setting_in_inventory('unixsocket')[0]}: Valkey has no access "
            "to the runtime directory of Redis. Replace /run/redis with /run/valkey for this host"
        )


def _check_migration(members):
    """Check a deployment with Redis and Valkey members, in which Valkey replicates from the existing Redis servers."""
    names = [each.name for each in members]
    if modes.get_mode_by_name(members[0].get_redis_mode()).has_slots:
        text = (
            "[REDIS_FLAVOR_INCOMPATIBLE] a cluster cannot mix Redis and Valkey, because Redis may reject the keys of "
            "a slot that moves from Valkey. Restore a backup into a new Valkey cluster instead (docs/valkey.md)"
        )
        yield True, text, names
        return
    for each in members:
        if each.flavor == flavors.REDIS and (reason := _explain_incompatibility(each)):
            yield True, f"[REDIS_FLAVOR_INCOMPATIBLE] {reason}. See docs/valkey.md", [each.name]
    text = (
        "[REDIS_FLAVOR_MIXED] it has Redis and Valkey members. Once Valkey is the primary, a Redis replica may be "
        "unable to resynchronize. Switch over to a Valkey member, then remove the Redis members (docs/valkey.md)"
    )
    yield False, text, names


def _explain_incompatibility(member):
    """Return why a Redis instance cannot be in a deployment with Valkey members, or ""."""
    if member.facts and flavors.REDIS.server not in member.facts["packages"]:
        return "a new member must use redis_flavor: valkey, because Redis may be unable to load the data of Valkey"
    for version in filter(None, (get_redis_version(member), get_pinned_version(member))):
        if parse_major_minor_version(version) > LAST_COMPATIBLE_REDIS:
            return f"Valkey cannot load the data of Redis {version}; it replicates only from Redis 7.2 and earlier"
    return ""
