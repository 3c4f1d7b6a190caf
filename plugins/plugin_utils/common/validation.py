"""Validate a host's variables against a role's argument specification."""

from __future__ import annotations

import contextlib
import dataclasses
import datetime
import ipaddress
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field

from ...module_utils.host import secrets
from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_spelling_hint
from ..ansible_compat import Unchecked, Variables
from .variable_names import describe_unknown_variable

MIN_PASSWORD_LENGTH = 16
# The passwords of the example inventories. Passwords in the documentation are shorter than SHORTEST_PASSWORD.
PUBLISHED_PASSWORDS = ("replace-this-example", "development-password-only")
# The Python type for each type in an argument specification.
TYPES: dict[str, type | tuple[type, ...]] = {
    "str": str,
    "path": str,
    "dict": dict,
    "list": list,
    "bool": bool,
    "int": int,
    "float": (int, float),
}
TYPE_NAMES = {
    "str": "a string (in quotes)",
    "path": "a path",
    "dict": "a mapping",
    "list": "a list",
    "bool": "true or false",
    "int": "an integer",
    "float": "a number",
}
# {type of a list's elements: the pattern that separates them in a string}
LIST_SEPARATORS = {"str": r"[\s,]+", "path": r"\s*,\s*"}
# -e NAME=VALUE and INI inventories pass lists and dictionaries as strings. Their syntax is not parsed.
STRING_HINT = """, not a string. Define it in YAML, or pass it as JSON: -e '{"name": ...}'"""


@dataclass(frozen=True)
class Unverified(Finding):
    """A setting that Cistern's tables do not list, but that the server may accept."""


@dataclass(frozen=True)
class Declared:
    """The variables of one role as the operator has written them for one host, without the role's defaults."""

    # Excludes variables of the wrong type. Misspelled names have the value None.
    values: Variables = field(default_factory=dict)
    # "file:line" of each variable. The keys of some dictionaries have an entry too, as (variable, key).
    origins: Mapping[str | tuple[str, str], str] = field(default_factory=dict)
    # Template errors, wrong types and unintended YAML conversions.
    broken: Mapping[str, Finding] = field(default_factory=dict)

    def locate(self, key: str | tuple[str, str], name: str = "") -> str:
        """Return "name (file:line)" for an error message, or only the name if its origin is unknown."""
        origin = self.origins.get(key)
        return f"{name or key} ({origin})" if origin else f"{name or key}"


def name_hosts(finding: Finding, hosts: Iterable[str]) -> Finding:
    """Return a finding whose text ends with the affected hosts in brackets, if there are any."""
    names = ", ".join(dict.fromkeys(hosts))
    suffix = f" [{names}]" if names else ""
    if finding.remedy:
        return dataclasses.replace(finding, remedy=finding.remedy + suffix)
    return dataclasses.replace(finding, problem=finding.problem + suffix)


def merge_by_host(found: Iterable[tuple[Finding, str]], host_count: int = 0) -> list[Finding]:
    """Return each finding once, with its hosts. These are omitted if they are all of `host_count` and more than one."""
    hosts: dict[Finding, dict[str, None]] = {}
    for finding, host in found:
        hosts.setdefault(finding, {})[host] = None
    return [each if len(names) == host_count > 1 else name_hosts(each, names) for each, names in hosts.items()]


def parse_integer_or_default(value: Unchecked, default: int) -> int:
    try:
        return int(value)
    except (TypeError, ValueError):
        return default


def validate_variables(declared: Declared, options: Variables, home: str) -> Iterator[Finding]:
    """Yield an error for each variable that is misspelled, missing or of the wrong type.

    `home` is the inventory file or directory in which the error suggests defining a missing variable.
    """
    yield from (error.about(declared.locate(name)) for name, error in declared.broken.items())
    for name in declared.values:
        if name not in options and (problem := describe_unknown_variable(name, tuple(options))):
            yield problem.about(declared.locate(name))
    for name, option in options.items():
        if name in declared.broken:
            continue
        if name in declared.values:
            yield from _validate_variable(name, declared.values[name], option, declared.locate(name))
        elif option.get("required"):
            yield Finding("VAR_MISSING", "is required", f"Set it in {home}", name)


def _validate_variable(name: str, value: Unchecked, option: Variables, where: str) -> Iterator[Finding]:
    if problem := validate_value(value, option, _is_secret(name)):
        yield problem.about(where)
    elif _is_secret(name) and _has_example_password(name, value):
        yield Finding(
            "VAR_PASSWORD_PUBLISHED",
            "contains a public password from Cistern's examples",
            "Replace it, for example with the output of `openssl rand -hex 16`. If it is already deployed, see "
            "docs/diagnosis/troubleshooting.md#an-example-password-is-deployed",
            where,
        )
    elif name.endswith("_apt_repository"):
        yield from _reject_url_credentials(where, value)


def _reject_url_credentials(where: str, repository: Variables) -> Iterator[Finding]:
    """Yield an error for each URL with credentials, which APT's world-readable files and its logs would contain."""
    for key, url in repository.items():
        if re.search(r"://([^/]*|[^/:]*:(?!\d+/).*)@", str(url)):
            yield Finding(
                "APT_URL_HAS_CREDENTIALS",
                f"{key} contains credentials, which every user of the host could read",
                "Put the repository's login in /etc/apt/auth.conf.d/ on the hosts, and its key in a file on the "
                "controller",
                where,
            )


def separate_values_from_type_errors(values: Variables, options: Variables) -> tuple[Variables, dict[str, Finding]]:
    """Split variables into ({variable: value} with the correct type, {variable: type error} for the others).

    A null value is valid for every type, because a host may use null to unset a value from group_vars.
    """
    given = {name: values[name] for name in options if values.get(name) is not None}
    # YAML reads an unquoted `off` as false.
    found = {
        name: validate_value(value, {"type": options[name]["type"]})
        and validate_value(value, options[name], _is_secret(name))
        for name, value in given.items()
        if not is_unquoted_yaml_off(value, options[name])
    }
    broken = {name: problem for name, problem in found.items() if problem}
    return {name: value for name, value in values.items() if name not in broken}, broken


def _is_secret(name: str) -> bool:
    """Whether a variable may contain a secret, so that errors must omit its value."""
    return name.endswith(secrets.VARIABLES)


def _has_example_password(name: object, value: object) -> bool:
    """Whether a value contains one of the publicly known passwords from the collection's examples.

    Variables named *previous_password or *_restore_backup are exempt, because they describe existing credentials.
    """
    if str(name).endswith(("previous_password", "_restore_backup")):
        return False
    if isinstance(value, dict):
        return any(_has_example_password(key, each) for key, each in value.items())
    if isinstance(value, list):
        return any(_has_example_password(name, each) for each in value)
    return isinstance(value, str) and any(published in value for published in PUBLISHED_PASSWORDS)


def validate_password(declared: Declared, name: str) -> Iterator[Finding]:
    """Yield the errors in the password variable `name`."""
    value, where = declared.values.get(name), declared.locate(name)
    if isinstance(value, str) and len(value) < MIN_PASSWORD_LENGTH:
        problem = f"has {len(value)} characters"
        yield Finding("VAR_PASSWORD_TOO_SHORT", problem, f"Use at least {MIN_PASSWORD_LENGTH}", where)
    if isinstance(value, str) and re.search(r"[\n\r\0]", value):
        yield Finding("VAR_LINE_BREAK", "contains a line break", "Remove it", where)


def validate_certificate_names(declared: Declared, variable: str) -> Iterator[Finding]:
    """Yield an error for each invalid subject alternative name. Non-ASCII names must be IDNA-encoded."""
    names = declared.values.get(variable)
    for name in names if isinstance(names, list) else ():
        if _is_host_name_or_ip_address(str(name)) and isinstance(name, str):
            continue
        try:
            ascii_name = str(name).encode("idna").decode()
        except UnicodeError:
            ascii_name = str(name)
        remedy = f"Use {ascii_name}" if ascii_name != str(name) else ""
        yield Finding(
            "VAR_INVALID_ADDRESS", f"{name!r} is not a host name or IP address", remedy, declared.locate(variable)
        )


def _is_host_name_or_ip_address(text: str) -> bool:
    if ":" in text or re.fullmatch(r"[\d.]+", text):
        with contextlib.suppress(ValueError):
            return bool(ipaddress.ip_address(text))
        return False
    label = "[A-Za-z0-9_][A-Za-z0-9_-]*"
    return bool(re.fullmatch(rf"(\*\.)?{label}(\.{label})*\.?", text))


def validate_thresholds(declared: Declared, variable: str, known: Collection[str]) -> Iterator[Finding]:
    """Yield the errors in a variable of the form {threshold: number}. `known` contains the valid names."""
    values = declared.values.get(variable)
    for name, value in values.items() if isinstance(values, dict) else ():
        if name not in known:
            error = Finding("VAR_UNKNOWN_KEY", f"there is no such threshold{format_spelling_hint(name, known)}")
        elif isinstance(value, bool) or not isinstance(value, (int, float)):
            error = Finding("VAR_WRONG_TYPE", f"must be a number, not {value!r}")
        elif name.endswith(("ratio", "hit_rate")) and name != "fragmentation_ratio" and not 0 < value < 1:
            error = Finding("VAR_OUT_OF_RANGE", f"must be a ratio between 0 and 1, such as 0.9, not {value!r}")
        elif value < 0:
            error = Finding("VAR_OUT_OF_RANGE", f"must be 0 or more, not {value!r}")
        else:
            continue
        yield error.about(declared.locate((variable, name), f"{name} in {variable}"))


def is_unquoted_yaml_off(value: object, option: Variables) -> bool:
    """Whether `value` is false and `option` has the choice "off". YAML reads an unquoted `off` as false."""
    return value is False and "off" in option.get("choices", ())


def convert_value(value: object, option: Variables) -> object:
    """Convert the strings that -e and INI inventories use for numbers and booleans, and an unquoted `off`.

    A string in place of a list of strings is split at commas and whitespace, or only at commas if it contains paths.
    The keys of mappings and the entries of lists are converted too, if `option` describes them.
    """
    kind, keys = option["type"], option.get("options")
    if kind == "int" and isinstance(value, str) and re.fullmatch(r"-?(0|[1-9]\d*)", value):
        return int(value)
    if kind == "bool" and isinstance(value, str) and value.lower() in ("true", "false", "yes", "no"):
        return value.lower() in ("true", "yes")
    if option.get("elements") in LIST_SEPARATORS and isinstance(value, str) and re.match(r"\s*[^\s,\[{]", value):
        return [each for each in re.split(LIST_SEPARATORS[option["elements"]], value.strip()) if each]
    if keys and kind == "list" and isinstance(value, list):
        return [convert_value(entry, {"type": "dict", "options": keys}) for entry in value]
    if keys and kind == "dict" and isinstance(value, dict):
        return {key: convert_value(each, keys[key]) if key in keys else each for key, each in value.items()}
    return "off" if is_unquoted_yaml_off(value, option) else value


def _describe_wrong_type(value: object, option: Variables, is_secret: bool) -> str:
    # List the choices, because YAML reads an unquoted `yes` as a boolean.
    problem = f"must be {' or '.join(map(str, option.get('choices', ()))) or TYPE_NAMES[option['type']]}"
    # Any list or mapping can contain a secret, such as requirepass in redis_config.
    if isinstance(value, (list, dict)):
        return f"{problem}, not {describe_type(value)}"
    if option["type"] in ("list", "dict") and isinstance(value, str):
        return problem + (STRING_HINT if value.lstrip().startswith(("[", "{")) else ", not a string")
    return problem if is_secret else f"{problem}, not {value!r}"


def validate_value(value: object, option: Variables, is_secret: bool = False) -> Finding | None:
    """Return the error in a value's type or choice. `option` is its argument specification."""
    kind, value = option["type"], convert_value(value, option)
    if not isinstance(value, TYPES[kind]) or (kind in ("int", "float") and isinstance(value, bool)):
        return Finding("VAR_WRONG_TYPE", _describe_wrong_type(value, option, is_secret))
    if isinstance(value, list) and "options" in option:
        return next(filter(None, (_validate_list_entry(entry, option["options"], is_secret) for entry in value)), None)
    if "choices" in option and value not in option["choices"]:
        shown = "" if is_secret else f", not '{value}'"
        return Finding("VAR_INVALID_CHOICE", f"must be {' or '.join(option['choices'])}{shown}")
    for key, each in value.items() if isinstance(value, dict) and "options" in option else ():
        if key not in option["options"]:
            return Finding(
                "VAR_UNKNOWN_KEY", f"has an unknown key '{key}'{format_spelling_hint(key, option['options'])}"
            )
        if problem := validate_value(each, option["options"][key], is_secret):
            return problem.about(key)
    return None


def _validate_list_entry(entry: object, options: Variables, is_secret: bool) -> Finding | None:
    """Return the error in one entry of a list of mappings."""
    if not isinstance(entry, dict):
        return Finding("VAR_WRONG_TYPE", "must be a list of mappings")
    if missing := [key for key, option in options.items() if option.get("required") and key not in entry]:
        return Finding("VAR_MISSING_KEY", f"has an entry without the required key {missing[0]}")
    return validate_value(entry, {"type": "dict", "options": options}, is_secret)


def describe_type(value: object) -> str:
    """Return the name of a value's type for error messages, such as "a mapping" or "a list"."""
    kinds: dict[type, str] = {dict: "a mapping", list: "a list", type(None): "null", datetime.date: "a date"}
    return next((text for known, text in kinds.items() if isinstance(value, known)), type(value).__name__)
