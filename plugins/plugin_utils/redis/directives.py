"""Validate Redis settings against the schema in data/directives.yml, and format them as redis.conf.

`config` is {directive: value}, as in the inventory, and `schema` is from schema.load_directives(). `version` is a Redis
version ("7.0.15", "8.0", or a package's "5:7.0.15-1"), "valkey 8.0.1", "valkey", or None if it is unknown. With None,
a setting is valid if any covered version accepts it.

The schema does not list hidden directives, or anything that later versions add. is_certain() separates the problems
that the installed server must decide. It also decides about ACL rules and the commands in rename-command.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple, TypeVar

from ...module_utils.host import secrets, versions
from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_spelling_hint, is_misspelling
from .conf_syntax import Directives, Rule, convert_value_to_conf_lines, format_scalar, quote_argument
from .rules import Rows, find_conflicting_directives
from .values import validate_directive_arguments, validate_yaml_type

SUPPORTED_VERSIONS = ("6.0", "6.2", "7.0", "7.2", "7.4", "valkey 8.0", "8.0")
# The newest series of Redis and of Valkey that the schema describes.
NEWEST_SERIES = (8, 0)
# The errors that a later version may not have.
VERSION_DEPENDENT_CODES = (
    "REDIS_DIRECTIVE_TOO_NEW",
    "REDIS_DIRECTIVE_VALKEY_ONLY",
    "VAR_INVALID_CHOICE",
    "VAR_OUT_OF_RANGE",
)
# The temporary server does not enforce the bounds of these directives (see data/directives.yml).
OWN_BOUNDS = ("databases", "hz", "maxclients", "port", "tls-port")
# Stands in for the entry of a directive that the schema lacks. Since Redis 7.0, the server splits a single argument
# if the directive takes several.
UNLISTED = Rule("string", many=True)


T = TypeVar("T")


@dataclass(frozen=True)
class Entry:
    """A line of data/directives.yml, which explains the fields. A dictionary is {first version: value}."""

    type: str = ""
    values: str | list[str] | Mapping[str, str | list[str]] = ""
    min: int = 0
    max: int | dict[str, int | None] | None = None
    count: int = 0
    default: str | dict[str, str] | None = None
    live: bool | str | dict[str, bool] = False
    since: str = ""
    until: str = ""
    valkey: bool | str = False
    alias: str = ""
    many: bool = False
    file_only: bool | dict[str, bool] = False
    secret: bool = False
    package: str = ""


Schema = Mapping[str, Entry]


class Problem(NamedTuple):
    """An invalid setting: the directive, its value (masked if secret) and the error."""

    key: str
    value: object
    finding: Finding


# Matches the major and minor number in a version string.
VERSION_PATTERN = re.compile(r"(?:^|[: -])v?(\d+)\.(\d+)")


class Version(NamedTuple):
    """The parts of a version that affect validation: Valkey or Redis, and the release series."""

    valkey: bool
    series: versions.Version

    @classmethod
    def parse(cls, text: str) -> Version:
        """Parse a version string, or raise ValueError. Valkey 8 counts as Redis 7.2, from which it was forked."""
        if "valkey" in text.lower():
            return cls(True, (7, 2))
        found = VERSION_PATTERN.search(text)
        if not found:
            raise ValueError(Finding("REDIS_VERSION_INVALID", f"{text!r} is not a version such as 7.0.15"))
        return cls(False, (int(found[1]), int(found[2])))

    @classmethod
    def is_parsable(cls, text: str) -> bool:
        """Whether a string contains a major and a minor version number, such as "7.0", or names Valkey."""
        return "valkey" in text.lower() or bool(VERSION_PATTERN.search(text))

    def __str__(self) -> str:
        return "Valkey" if self.valkey else f"{self.series[0]}.{self.series[1]}"


def _resolve_schema_value_for_version(value: T | Mapping[str, T], version: Version) -> T | None:
    """Return the value that one field of an Entry, such as its default, has in a Redis version."""
    if not isinstance(value, Mapping):
        return value
    if version.valkey and "valkey" in value:
        return value["valkey"]
    fits = [series for series in value if series != "valkey" and versions.parse(series) <= version.series]
    return value[max(fits, key=versions.parse)] if fits else None


def _parse_version_or_use_newest(version: str | None) -> Version:
    return Version.parse(version or SUPPORTED_VERSIONS[-1])


def get_canonical_name(name: str, schema: Schema) -> str:
    """Return the canonical name of a directive, which may be an alias."""
    return (name in schema and schema[name].alias) or name


def get_schema_entry(name: str, schema: Schema, version: str | None) -> Rule:
    """Return a directive's schema entry for one version, following an alias. Raises KeyError if it is unknown."""
    entry, parsed = schema[get_canonical_name(name, schema)], _parse_version_or_use_newest(version)
    live: bool | dict[str, bool] = {"6.0": False, entry.live: True} if isinstance(entry.live, str) else entry.live
    values: Sequence[str] | None = _resolve_schema_value_for_version(entry.values, parsed)
    return Rule(
        type=entry.type,
        values=values or (),
        min=entry.min,
        max=_resolve_schema_value_for_version(entry.max, parsed),
        count=entry.count,
        default=_resolve_schema_value_for_version(entry.default, parsed),
        live=bool(_resolve_schema_value_for_version(live, parsed)),
        many=entry.many,
        file_only=bool(_resolve_schema_value_for_version(entry.file_only, parsed)),
        secret=entry.secret,
        package=entry.package,
    )


def is_changeable_at_runtime(name: str, schema: Schema, version: str | None) -> bool:
    """Whether CONFIG SET can change the directive while the server runs."""
    return name in schema and get_schema_entry(name, schema, version).live


def is_secret(name: str, schema: Schema) -> bool:
    """Whether the value of the directive must not be shown."""
    return name in schema and schema[get_canonical_name(name, schema)].secret


def get_default(name: str, schema: Schema, version: str | None) -> str | None:
    """Return a directive's default value in a Redis version, as CONFIG GET reports it, or None if there is none."""
    return get_schema_entry(name, schema, version).default


def is_supported_by_version(name: str, schema: Schema, version: str | None) -> bool:
    """Whether the Redis version `version` supports the directive `name`."""
    return name in schema and _check_version_support(name, schema, _parse_version_or_use_newest(version)) is None


def _check_version_support(name: str, schema: Schema, version: Version) -> Finding | None:
    """Return an error if the Redis version `version` does not support the directive `name`, or None."""
    entry = schema[name]
    if entry.valkey == "only" and not version.valkey:
        return Finding("REDIS_DIRECTIVE_VALKEY_ONLY", "exists in Valkey, but not in Redis up to 8.0")
    if version.valkey and entry.valkey:
        return None
    has = f"but the host has {version}"
    if entry.since and version.series < versions.parse(entry.since):
        old = [
            other for other, each in schema.items() if each.alias == name and each.valkey != "only" and not each.since
        ]
        remedy = f"Use {old[0]} in that version" if old else ""
        return Finding("REDIS_DIRECTIVE_TOO_NEW", f"this directive needs Redis {entry.since} or later, {has}", remedy)
    if entry.until and version.series > versions.parse(entry.until):
        return Finding("REDIS_DIRECTIVE_REMOVED", f"this directive is supported only up to Redis {entry.until}, {has}")
    return None


def _check_unknown_directive(name: str, value: object, schema: Schema) -> Finding:
    """Return the error for a directive that is not in the schema."""
    if name == "sentinel":
        return Finding("REDIS_DIRECTIVE_SENTINEL_ONLY", "is valid only in sentinel.conf")
    return _check_structure(value, UNLISTED) or (
        Finding("REDIS_DIRECTIVE_UNKNOWN", f"is not a known Redis directive{format_directive_hint(name, schema)}")
    )


def format_directive_hint(name: str, schema: Schema) -> str:
    """Return "; did you mean X?" for a name that is similar to a directive in the schema, or ""."""
    return "" if name in schema else format_spelling_hint(_normalize_name(name), schema, alike=0.7)


def _normalize_name(name: str) -> str:
    return name.lower().replace("_", "-")


def is_certain(problem: Problem, schema: Schema, version: str | None) -> bool:
    """Whether a problem is an error, although the server may have features that the schema lacks."""
    code, name = problem.finding.code, str(problem.key)
    if code == "REDIS_DIRECTIVE_UNKNOWN":
        return not re.fullmatch(r"[A-Za-z][A-Za-z0-9_.-]*", name) or is_misspelling(_normalize_name(name), schema)
    if code not in VERSION_DEPENDENT_CODES or name in OWN_BOUNDS:
        return True
    found = VERSION_PATTERN.search(version or "")
    return found is not None and (int(found[1]), int(found[2])) <= NEWEST_SERIES


def _check_structure(value: object, spec: Rule) -> Finding | None:
    """Return the error for a value that cannot be written to redis.conf, or None."""
    try:
        if value is not None:
            convert_value_to_conf_lines(value, spec)
    except ValueError as error:
        return Finding.from_error("VAR_INVALID_FORMAT", error)
    return None


def _validate_directive(value: object, spec: Rule) -> Finding | None:
    """Return the error in one directive's value, ignoring other directives, or None."""
    items = value if isinstance(value, (list, tuple)) else [value]
    found = [validate_yaml_type(item, spec) for item in items] + [
        validate_directive_arguments(line, spec) for line in convert_value_to_conf_lines(value, spec)
    ]
    return next((message for message in found if message), None)


def _find_invalid_settings_for_version(
    config: Directives, schema: Schema, text: str, vendor: bool, together: bool
) -> list[Problem]:
    """Return the redis.conf settings in `config` that are invalid in the Redis version `text`, such as "7.0"."""
    version = Version.parse(text)
    found: list[tuple[str, Finding]] = []
    valid: Rows = {}
    for name, value in config.items():
        if not isinstance(name, str) or name not in schema:
            found.append((name, _check_unknown_directive(str(name), value, schema)))
            continue
        if value is None:
            continue
        spec, canonical = get_schema_entry(name, schema, text), get_canonical_name(name, schema)
        error = (
            _check_structure(value, spec)
            or _check_version_support(name, schema, version)
            or _validate_directive(value, spec)
        )
        if not error and spec.package == "vendor" and not vendor and format_scalar(value).lower() == "yes":
            error = Finding(
                "REDIS_DIRECTIVE_NEEDS_JEMALLOC",
                "is not supported by the distribution's package, which is built without Redis's bundled jemalloc",
                "Remove the directive or, for Redis, set redis_package_source: redis.io",
            )
        if not error and canonical in valid:
            other = next(other for other in config if get_canonical_name(other, schema) == canonical)
            error = Finding(
                "REDIS_DIRECTIVE_DUPLICATE",
                f"is the same directive as {other}, which is also set",
                "Remove one of them",
            )
        if error:
            found.append((name, error))
        else:
            valid[canonical] = convert_value_to_conf_lines(value, spec)
    found += find_conflicting_directives(valid, version.series) if together else []
    return [
        Problem(name, secrets.HIDDEN if is_secret(name, schema) else config.get(name), error) for name, error in found
    ]


def find_invalid_settings(
    config: Directives, schema: Schema, version: str | None, vendor: bool = False, together: bool = True
) -> list[Problem]:
    """Return the redis.conf settings that Redis would reject or silently misinterpret.

    `vendor` is true for packages from packages.redis.io, which support more settings than the distribution's. Pass
    `together=False` for a partial configuration, to skip the checks for conflicts between directives.
    """
    if version is not None and Version.is_parsable(version):
        return _find_invalid_settings_for_version(config, schema, version, vendor, together)
    each = [_find_invalid_settings_for_version(config, schema, text, True, together) for text in SUPPORTED_VERSIONS]
    always = set.intersection(*({problem.key for problem in one} for one in each))
    return [problem for problem in each[-1] if problem.key in always]


def format_config_lines(config: Directives, schema: Schema) -> list[str]:
    """Format {directive: value} as redis.conf lines, sorted by directive name.

    `include` lines precede the other directives, so that included files cannot override them. Only `save` lines precede
    the includes: after an include, Redis 7.0 keeps only the last `save` line (see setConfigSaveOption in config.c).
    Directives that the schema lacks come last, because one may be a new name for a directive of the baseline.
    """

    def position_in_file(name: str) -> tuple[bool, bool, bool, str]:
        return name != "save" or not config.get("include"), name != "include", name not in schema, name

    out = []
    for name in sorted(config, key=position_in_file):
        if config[name] is None:
            continue
        spec = get_schema_entry(name, schema, None) if name in schema else UNLISTED
        out += [
            " ".join([name, *map(quote_argument, line)]) for line in convert_value_to_conf_lines(config[name], spec)
        ]
    return out
