"""Validate the variables of one Redis instance.

Each error states the variable, its file and line, the problem and the remedy.
"""

import posixpath
import re

from ...module_utils.host.codes import add_context_to_message
from ...module_utils.redis import flavors
from ...module_utils.redis.runtime import parse_major_minor_version
from ..common import repositories, validation
from ..common.paths import HIDDEN_DIRECTORIES, is_system_directory, normalize_path
from ..common.validation import Unverified, format_variable_with_location, parse_integer_or_default
from . import directives, replication_checks
from .instance import LAYERS

# {directive that Cistern manages: remedy}
MANAGED_DIRECTIVES = {
    "bind": "use redis_bind",
    "port": "use redis_port",
    "requirepass": "use redis_password",
    "masterauth": "use redis_password",
    "primaryauth": "use redis_password",
    "dir": "use redis_data_dir",
    "logfile": "use redis_log_file",
    "pidfile": "remove it, because the systemd unit defines the path",
    "daemonize": "remove it, because systemd runs the server",
    "supervised": "remove it, because systemd runs the server",
    "replicaof": "remove it, because the primary is determined at runtime",
    "slaveof": "remove it, because the primary is determined at runtime",
    "replica-announce-ip": "use redis_address",
    "slave-announce-ip": "use redis_address",
    "replica-announce-port": "use redis_announce_port",
    "slave-announce-port": "use redis_announce_port",
    "cluster-enabled": "use redis_mode",
    "cluster-config-file": "remove it",
    "cluster-announce-ip": "use redis_address",
    "cluster-announce-port": "use redis_announce_port",
    "user": "use redis_users",
}
PORTS = ("redis_port", "redis_tls_port", "redis_sentinel_port", "redis_sentinel_tls_port")
HIGHEST_PORT = 65535
VERSION = r"\d+\.\d+(\.\d+)?"


def validate_instance_variables(instance, options):
    yield from validation.validate_variables(instance, options, home="group_vars/<deployment>")
    for name in ("redis_password", "redis_sentinel_password"):
        yield from validation.validate_password(instance, name)
    if instance.values.get("redis_sentinel_admin_password"):
        yield from validation.validate_password(instance, "redis_sentinel_admin_password")
    yield from _validate_variable_formats_and_ranges(instance, options)


def _validate_variable_formats_and_ranges(instance, options):
    for name, pattern, problem in (
        ("redis_instance", r"([a-z0-9][a-z0-9-]*)?", "lower-case letters, digits and hyphens"),
        ("redis_deployment", r"[a-z0-9][a-z0-9_-]*", "lower-case letters, digits, hyphens and underscores"),
        (
            "redis_sentinel_master_name",
            r"([A-Za-z0-9_][A-Za-z0-9._-]*)?",
            "letters, digits, dots, hyphens and underscores",
        ),
        ("redis_version", rf"({VERSION})?", 'a version such as "7.0" or "7.0.15", in quotes'),
        # Modules would resolve a relative path differently than validation does.
        ("redis_ca_dir", r"/[^\n]*", 'an absolute path, such as "{{ inventory_dir }}/.ca"'),
    ):
        value = instance.values.get(name)
        if isinstance(value, str) and not re.fullmatch(pattern, value):
            yield (
                f"[VAR_INVALID_FORMAT] {format_variable_with_location(instance, name)}: must be {problem}, "
                f"not '{value}'"
            )
    for name, low, high in (
        *((port, 1, HIGHEST_PORT) for port in PORTS),
        # 0 means the server's own port.
        *((f"{part}_announce_port", 0, HIGHEST_PORT) for part in ("redis", "redis_sentinel")),
        ("redis_oom_score_adjust", -1000, 1000),
        ("redis_memory_headroom_percent", 0, 300),
        ("redis_certificate_days", 31, 3650),
        ("redis_rotate_grace_seconds", 0, 7 * 86400),
    ):
        number = parse_integer_or_default(instance.values.get(name), low)
        if not low <= number <= high:
            yield (
                f"[VAR_OUT_OF_RANGE] {format_variable_with_location(instance, name)}: must be from {low} to {high}, "
                f"not {number}"
            )
    yield from repositories.validate_key(
        format_variable_with_location(instance, "redis_apt_repository"), instance.values.get("redis_apt_repository")
    )
    if instance.get("redis_package_source", options) == "repository":
        repository = instance.values.get("redis_apt_repository") or {}
        missing = [key for key in ("uri", "suite", "components", "key") if not repository.get(key)]
        if missing:
            where = format_variable_with_location(instance, "redis_apt_repository")
            yield f"[VAR_MISSING_KEY] {where}: needs {', '.join(missing)} when redis_package_source is repository"
    if instance.values.get("redis_bind") == []:
        yield (
            f"[VAR_EMPTY] {format_variable_with_location(instance, 'redis_bind')}: is empty. "
            "Specify at least one address"
        )


def validate_redis_conf_settings(instance, schema):
    """Yield the errors in an instance's directives. Before an upgrade, they must be valid in both versions.

    A message is an Unverified if only the server can decide.
    """
    current, pinned = get_redis_version(instance), get_pinned_version(instance)
    messages = list(_validate_directives(instance, schema, qualify_version(instance, current)))
    yield from messages
    is_valid = all(isinstance(text, Unverified) for text in messages)
    if pinned and is_valid and parse_major_minor_version(current) < parse_major_minor_version(pinned):
        for text in _validate_directives(instance, schema, qualify_version(instance, pinned)):
            if not isinstance(text, Unverified):
                yield add_context_to_message(f"after the upgrade to {pinned}", text)


def _validate_directives(instance, schema, version):
    """Yield the errors for one Redis version: first in each redis_*config variable, then in the merged result."""
    # Builds from packages.redis.io support more features than those of the distributions.
    vendor = instance.values.get("redis_package_source", "distribution") != "distribution"
    written = {name for layer in instance.get_directives_by_config_variable().values() for name in layer}
    merged = {
        name: value
        for name, value in instance.get_merged_directives().items()
        # Skip baseline directives that an older server does not support.
        if (name in written or directives.is_supported_by_version(name, schema, version))
        # With redis_tls, Cistern sets the directives that these depend on.
        and not (instance.get_tls_setting() != "off" and name.startswith("tls-"))
    }
    rejected = dict(instance.rejected)
    for layer in LAYERS:
        values = instance.values.get(layer)
        for key, value in values.items() if isinstance(values, dict) else ():
            where = format_variable_with_location(instance, (layer, key), f"{key} in {layer}")
            problems = directives.find_invalid_settings({key: value}, schema, version, vendor, together=False)
            errors = [each.message for each in problems if directives.is_certain(each, schema, version)]
            if key in MANAGED_DIRECTIVES:
                errors = [f"[REDIS_DIRECTIVE_MANAGED] is managed by Cistern; {MANAGED_DIRECTIVES[key]}"]
            if key == "rename-command" and not errors and value is not None:
                errors += filter(None, [replication_checks.check_renamed_commands(value, instance.get_redis_mode())])
            if errors or problems:
                merged.pop(key, None)
            if errors:
                rejected.pop(key, None)
                yield from (add_context_to_message(where, text) for text in errors)
            else:
                yield from (mark_unverified(add_context_to_message(where, each.message)) for each in problems)
    for name, reason in rejected.items():
        yield (
            f"[REDIS_CONFIG_REJECTED] {instance.locate_setting_in_inventory(name)[0]}: the installed "
            f"{instance.flavor.title} rejects it: {reason}{directives.format_directive_hint(name, schema)}"
        )
    for problem in directives.find_invalid_settings(merged, schema, version, vendor):
        found = next(
            (
                name
                for name, values in reversed(instance.get_directives_by_config_variable().items())
                if problem.key in values
            ),
            None,
        )
        where = (
            format_variable_with_location(instance, (found, problem.key), f"{problem.key} in {found}")
            if found
            else problem.key
        )
        yield add_context_to_message(where, problem.message)


def mark_unverified(text: str) -> Unverified:
    """Return the message for a setting that only the server can verify."""
    return Unverified(f"{text} (the server may accept it, and decides before redis.conf is written)")


def reject_redis_downgrade(instance):
    """Yield an error if redis_version is older than the installed Redis, which may have written newer data files."""
    pinned = get_pinned_version(instance)
    installed = instance.facts and instance.facts["packages"].get(instance.flavor.server)
    if not pinned or not installed:
        return
    current = re.findall(r"^(?:\d+:)?([\d.]+)", installed["version"])[0]
    parts = [int(part) for part in pinned.split(".")]
    if [int(part) for part in current.split(".")][: len(parts)] > parts:
        yield (
            f"[REDIS_DOWNGRADE_REFUSED] {format_variable_with_location(instance, 'redis_version')}: {pinned} is older "
            f"than the installed {current}, and may be unable to read the existing data files. Use {current} or later"
        )


def get_redis_version(instance):
    """Return the Redis version to validate the settings against, or None if it is unknown.

    The sources are, in order of preference: the installed package, APT's candidate package, and redis_version.
    """
    return (instance.facts and _get_package_version(instance)) or get_pinned_version(instance)


def qualify_version(instance, version):
    """Return a version number, or None if it is unknown, as the schema of directives names it for the flavor."""
    return version if instance.flavor == flavors.REDIS else f"{instance.flavor.name} {version or ''}".strip()


def get_pinned_version(instance):
    """Return redis_version, or None if it is empty or invalid."""
    version = instance.values.get("redis_version")
    return version if isinstance(version, str) and re.fullmatch(VERSION, version) else None


def _get_package_version(instance):
    """Return the Redis version of the installed package, or else of APT's candidate package, or None.

    Debian's prefix and suffix are removed from the package version, which leaves a value such as "7.0.15".
    """
    facts = instance.facts
    # The candidate is unknown if the run will change the repository or the version pin.
    offered = "" if facts.get("differing_files") else facts.get("offered", "")
    text = (facts["packages"].get(instance.flavor.server) or {}).get("version") or offered
    found = re.match(r"(?:\d+:)?(\d+\.\d+\.\d+)", text)
    return found.group(1) if found else None


def validate_data_and_log_paths(instance, options):
    for name in ("redis_data_dir", "redis_log_file", "redis_sentinel_log_file"):
        path = instance.values.get(name)
        if not isinstance(path, str) or path == "":
            continue
        if not path.startswith("/"):
            yield (
                f"[VAR_PATH_NOT_ABSOLUTE] {format_variable_with_location(instance, name)}: must start with /, "
                f"not '{path}'"
            )
        owned = normalize_path(path) if name == "redis_data_dir" else posixpath.dirname(normalize_path(path))
        if is_system_directory(owned, tuple(flavors.FLAVORS)) and not owned.startswith(HIDDEN_DIRECTORIES):
            yield (
                f"[REDIS_PATH_IN_SYSTEM_DIR] {format_variable_with_location(instance, name)}: the redis user would "
                f"become the owner of the system directory {owned}. Use a dedicated directory, such as "
                f"{'/srv/redis' if name == 'redis_data_dir' else '/var/log/redis'}"
            )
        for directory in HIDDEN_DIRECTORIES:
            if f"{path}/".startswith(f"{directory}/"):
                where = format_variable_with_location(instance, name)
                yield (
                    f"[REDIS_PATH_OUTSIDE_SANDBOX] {where}: the systemd unit hides {directory} from the server. "
                    "Use another directory, such as /srv/redis"
                )
