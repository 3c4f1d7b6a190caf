"""Validate the variables, directives and paths of one host. Each error names the variable with its file and line."""

from __future__ import annotations

import dataclasses
import posixpath
import re
from collections.abc import Iterator

from ...module_utils.host import versions
from ...module_utils.host.findings import Finding
from ...module_utils.redis import flavors, modes
from ...module_utils.redis.inspection.spec import RedisObservation
from ..common import repositories, validation
from ..common.paths import HIDDEN_DIRECTORIES, is_system_directory, is_within_directory, normalize_path
from ..common.validation import Declared, Unverified, parse_integer_or_default
from . import conf_syntax, directives, schema
from .spec import OFF, OPTIONS, VERSION_PATTERN, Host, Instance

PORTS = ("redis_port", "redis_tls_port", "redis_sentinel_port", "redis_sentinel_tls_port")
HIGHEST_PORT = 65535
# {variable: (pattern, its description)}
FORMATS = {
    "redis_instance": (r"([a-z0-9][a-z0-9-]*)?", "lower-case letters, digits and hyphens"),
    "redis_deployment": (r"[a-z0-9][a-z0-9_-]*", "lower-case letters, digits, hyphens and underscores"),
    "redis_sentinel_master_name": (r"([A-Za-z0-9_][A-Za-z0-9._-]*)?", "letters, digits, dots, hyphens and underscores"),
    "redis_version": (rf"({VERSION_PATTERN})?", 'a version such as "7.0" or "7.0.15", in quotes'),
    # Modules would resolve a relative path differently than validation does.
    "redis_ca_dir": (r"/[^\n]*", 'an absolute path, such as "{{ inventory_dir }}/.ca"'),
}
RANGES = {
    **dict.fromkeys(PORTS, (1, HIGHEST_PORT)),
    # 0 means the server's own port.
    **dict.fromkeys(("redis_announce_port", "redis_sentinel_announce_port"), (0, HIGHEST_PORT)),
    "redis_oom_score_adjust": (-1000, 1000),
    "redis_memory_headroom_percent": (0, 300),
    "redis_certificate_days": (31, 36500),
    "redis_rotate_grace_seconds": (0, 7 * 86400),
}
_SENTINEL_ONLY_OPTIONS = {name: {**option, "required": False} for name, option in OPTIONS.items()}


def validate_variables(host: Host) -> Iterator[Finding]:
    declared, options = host.declared, OPTIONS if isinstance(host, Instance) else _SENTINEL_ONLY_OPTIONS
    yield from validation.validate_variables(declared, options, home="group_vars/<group> or in the play")
    for name in ("redis_password", "redis_sentinel_password"):
        yield from validation.validate_password(declared, name)
    if declared.values.get("redis_sentinel_admin_password"):
        yield from validation.validate_password(declared, "redis_sentinel_admin_password")
    yield from _validate_formats_and_ranges(declared)
    where, repository = host.locate("redis_apt_repository"), declared.values.get("redis_apt_repository")
    yield from repositories.validate_key(where, repository)
    missing = [key for key in ("uri", "suite", "components", "key") if not (repository or {}).get(key)]
    if host.package_source == "repository" and missing:
        problem = f"needs {', '.join(missing)} when redis_package_source is repository"
        yield Finding("VAR_MISSING_KEY", problem, subject=where)
    if declared.values.get("redis_bind") == []:
        yield Finding("VAR_EMPTY", "is empty", "Specify at least one address", host.locate("redis_bind"))


def _validate_formats_and_ranges(declared: Declared) -> Iterator[Finding]:
    for name, (pattern, expected) in FORMATS.items():
        value = declared.values.get(name)
        if isinstance(value, str) and not re.fullmatch(pattern, value):
            yield Finding("VAR_INVALID_FORMAT", f"must be {expected}, not '{value}'", subject=declared.locate(name))
    for name, (low, high) in RANGES.items():
        number = parse_integer_or_default(declared.values.get(name), low)
        if not low <= number <= high:
            problem = f"must be from {low} to {high}, not {number}"
            yield Finding("VAR_OUT_OF_RANGE", problem, subject=declared.locate(name))


def validate_directives(instance: Instance, observed: RedisObservation | None) -> Iterator[Finding]:
    """Yield the errors in an instance's directives. Before an upgrade, they must be valid in both versions.

    An error is an Unverified if only the server can decide.
    """
    current, pinned = get_redis_version(instance, observed), instance.pinned_version
    rejected = observed.instance.rejected if observed and observed.instance else {}
    errors = list(_validate_for_version(instance, qualify_version(instance, current), dict(rejected)))
    yield from errors
    is_valid = all(isinstance(error, Unverified) for error in errors)
    if current and pinned and is_valid and versions.parse_series(current) < versions.parse_series(pinned):
        for error in _validate_for_version(instance, qualify_version(instance, pinned), dict(rejected)):
            if not isinstance(error, Unverified):
                yield error.about(f"after the upgrade to {pinned}")


def _validate_for_version(instance: Instance, version: str | None, rejected: dict[str, str]) -> Iterator[Finding]:
    """Yield the errors for one Redis version: first in each redis_*config variable, then in the merged result."""
    # Builds from packages.redis.io support more features than those of the distributions.
    known, vendor = schema.load_directives(), instance.package_source != "distribution"
    merged = {
        name: value
        for name, value in instance.directives.items()
        # Skip baseline directives that an older server does not support.
        if (instance.find_layer(name) or directives.is_supported_by_version(name, known, version))
        # With redis_tls, Cistern sets the directives that these depend on.
        and not (instance.tls != OFF and str(name).startswith("tls-"))
    }
    for layer, values in instance.layers.items():
        for key, value in values.items():
            problems = directives.find_invalid_settings({key: value}, known, version, vendor, together=False)
            errors = [each.finding for each in problems if directives.is_certain(each, known, version)]
            if key in schema.MANAGED_DIRECTIVES:
                errors = [
                    Finding("REDIS_DIRECTIVE_MANAGED", f"is managed by Cistern; {schema.MANAGED_DIRECTIVES[key]}")
                ]
            if key == "rename-command" and not errors and value is not None:
                errors = _check_renamed_commands(value, instance.mode)[:1]
            if errors or problems:
                merged.pop(key, None)
            if errors:
                rejected.pop(key, None)
            for error in errors or [_mark_unverified(each.finding) for each in problems]:
                yield error.about(instance.locate(key, layer))
    for name, reason in rejected.items():
        problem = f"the installed {instance.flavor.title} rejects it: {reason}"
        hint = directives.format_directive_hint(name, known)
        yield Finding("REDIS_CONFIG_REJECTED", problem + hint, subject=instance.locate(name))
    for each in directives.find_invalid_settings(merged, known, version, vendor):
        yield each.finding.about(instance.locate(each.key))


def _check_renamed_commands(value: object, mode: modes.Mode) -> list[Finding]:
    """Return an error for each command that rename-command renames although the mode requires it."""
    senders = modes.list_required_commands(mode.name)
    lines = conf_syntax.convert_value_to_conf_lines(value, conf_syntax.Rule("rename", many=True))
    return [
        Finding(
            "REDIS_RENAME_REQUIRED_COMMAND",
            f"{senders[name]} needs the command {name.upper()}, so it must not be renamed",
            "Deny it to users with an ACL instead",
        )
        for name in (line[0].lower() for line in lines if line)
        if name in senders
    ]


def _mark_unverified(error: Finding) -> Unverified:
    """Return the error for a setting that only the server can verify."""
    text = dataclasses.replace(error, subject="").text
    return Unverified(error.code, f"{text} (the server may accept it, and decides before redis.conf is written)")


def reject_downgrade(instance: Instance, observed: RedisObservation | None) -> Iterator[Finding]:
    """Yield an error if redis_version is older than the installed Redis, which may have written newer data files."""
    installed = observed.facts.packages.get(instance.flavor.server) if observed else None
    if not instance.pinned_version or not installed:
        return
    current, pinned = versions.extract_upstream(installed.version), versions.parse(instance.pinned_version)
    if versions.parse(current)[: len(pinned)] > pinned:
        yield Finding(
            "REDIS_DOWNGRADE_REFUSED",
            f"{instance.pinned_version} is older than the installed {current}, and may be unable to read the existing "
            "data files",
            f"Use {current} or later",
            instance.locate("redis_version"),
        )


def get_redis_version(instance: Instance, observed: RedisObservation | None) -> str | None:
    """Return the Redis version to validate the settings against, such as "7.0.15", or None if it is unknown.

    The sources are, in order of preference: the installed package, APT's candidate package, and redis_version.
    """
    if not observed:
        return instance.pinned_version
    installed = observed.facts.packages.get(instance.flavor.server)
    # The candidate is unknown if the run will change the repository or the version pin.
    offered = "" if observed.differing_files else observed.facts.offered
    version = versions.parse((installed.version if installed else "") or offered)
    return versions.to_text(version[:3]) if len(version) >= 3 else instance.pinned_version


def qualify_version(instance: Instance, version: str | None) -> str | None:
    """Return a version number, or None if it is unknown, as the schema of directives names it for the flavor."""
    return version if instance.flavor == flavors.REDIS else f"{instance.flavor.name} {version or ''}".strip()


def validate_data_and_log_paths(instance: Instance) -> Iterator[Finding]:
    for name in ("redis_data_dir", "redis_log_file", "redis_sentinel_log_file"):
        path, where = instance.declared.values.get(name), instance.locate(name)
        if not isinstance(path, str) or path == "":
            continue
        if not path.startswith("/"):
            yield Finding("VAR_PATH_NOT_ABSOLUTE", f"must start with /, not '{path}'", subject=where)
        owned = normalize_path(path) if name == "redis_data_dir" else posixpath.dirname(normalize_path(path))
        if is_system_directory(owned, tuple(flavors.FLAVORS)) and not owned.startswith(HIDDEN_DIRECTORIES):
            yield Finding(
                "REDIS_PATH_IN_SYSTEM_DIR",
                f"the redis user would become the owner of the system directory {owned}",
                f"Use a dedicated directory, such as {'/srv/redis' if name == 'redis_data_dir' else '/var/log/redis'}",
                where,
            )
        for directory in HIDDEN_DIRECTORIES:
            if f"{path}/".startswith(f"{directory}/"):
                yield Finding(
                    "REDIS_PATH_OUTSIDE_SANDBOX",
                    f"the systemd unit hides {directory} from the server",
                    "Use another directory, such as /srv/redis",
                    where,
                )


def validate_directive_paths(instance: Instance) -> Iterator[Finding]:
    """Yield an error for each path in redis_config that the unit's sandbox hides, or in which no socket can be made."""
    known = schema.load_directives()
    for name, value in instance.directives.items():
        if name not in known or known[name].type not in ("path", "module") or name in ("dir", "logfile"):
            continue
        for path in value if isinstance(value, list) else [value]:
            if isinstance(path, str) and path.startswith("/"):
                validate = _validate_socket_path if name == "unixsocket" else _validate_input_path
                if error := validate(instance, normalize_path(path)):
                    yield error.about(instance.locate(name))


def _validate_input_path(instance: Instance, path: str) -> Finding | None:
    if hidden := next((each for each in HIDDEN_DIRECTORIES if is_within_directory(path, each)), ""):
        problem = f"the systemd unit hides {hidden} from the server"
        return Finding("REDIS_PATH_OUTSIDE_SANDBOX", problem, f"Move the file to /etc/{instance.flavor.name}")
    return None


def _validate_socket_path(instance: Instance, path: str) -> Finding | None:
    """The unit has a private /tmp. At each start, systemd creates its runtime directory without subdirectories."""
    runtime = f"/run/{instance.flavor.format_instance_name(instance.instance_name)}"
    if posixpath.dirname(path) in (runtime, f"/var{runtime}"):
        return None
    if is_within_directory(path, normalize_path(instance.data_dir)):
        return None
    return Finding(
        "REDIS_PATH_OUTSIDE_SANDBOX",
        f"the systemd unit does not let the server share a socket in {posixpath.dirname(path)} with its clients",
        f"Use {runtime}/{posixpath.basename(path)}",
    )
