"""Validate a host's variables against a role's argument specification.

`host` is an object with the attributes `values`, `origins` and `broken`; see hostvars.Inventory.read().
"""

import contextlib
import datetime
import ipaddress
import re

from ...module_utils.host import secrets
from ...module_utils.host.codes import add_context_to_message
from ...module_utils.host.formatting import format_spelling_hint
from .variable_names import REPLACED_CHOICES, REPLACED_KEYS, describe_unknown_variable

MIN_PASSWORD_LENGTH = 16
# The passwords of the example inventories. Passwords in the documentation are shorter than SHORTEST_PASSWORD.
PUBLISHED_PASSWORDS = ("replace-this-example", "development-password-only")
# The Python type for each type in an argument specification.
TYPES: dict = {"str": str, "path": str, "dict": dict, "list": list, "bool": bool, "int": int, "float": (int, float)}
# -e NAME=VALUE and INI inventories pass lists and dictionaries as strings. Only numbers and booleans are converted.
STRING_HINT = """, not a string. Define it in YAML, or pass it as JSON: -e '{"name": ...}'"""


class Unverified(str):
    """The message for a setting that Cistern's tables do not list, but that the server may accept."""


def format_variable_with_location(host, key, name=None):
    """Return a variable's name for error messages: "name (file:line)", or only the name if its origin is unknown."""
    origin = host.origins.get(key)
    return f"{name or key} ({origin})" if origin else f"{name or key}"


def parse_integer_or_default(value, default):
    try:
        return int(value)
    except (TypeError, ValueError):
        return default


def validate_variables(host, options, home):
    """Yield an error for each variable that is misspelled, missing or of the wrong type.

    `home` is the inventory file or directory in which the error suggests defining a missing variable.
    """
    for name, error in host.broken.items():
        yield add_context_to_message(format_variable_with_location(host, name), error)
    for name in host.values:
        if name not in options and (problem := describe_unknown_variable(name, tuple(options))):
            yield add_context_to_message(format_variable_with_location(host, name), problem)
    for name, option in options.items():
        if name in host.values and name not in host.broken:
            problem = validate_value(host.values[name], option, _is_secret(name))
            if problem:
                yield add_context_to_message(format_variable_with_location(host, name), problem)
            elif _is_secret(name) and _has_example_password(name, host.values[name]):
                yield (
                    f"[VAR_PASSWORD_PUBLISHED] {format_variable_with_location(host, name)}: "
                    "contains a public password from Cistern's examples. Replace it, "
                    "for example with the output of `openssl rand -hex 16`. If it is already deployed, "
                    "see docs/troubleshooting.md#an-example-password-is-deployed"
                )
            elif name.endswith("_apt_repository"):
                yield from _reject_url_credentials(format_variable_with_location(host, name), host.values[name])
        elif option.get("required") and name not in host.broken:
            yield f"[VAR_MISSING] {name}: is required. Set it in {home}"


def _reject_url_credentials(where, repository):
    """Yield an error for each URL with credentials, which APT's world-readable files and its logs would contain."""
    for key, url in repository.items():
        if re.search(r"://([^/]*|[^/:]*:(?!\d+/).*)@", str(url)):
            yield (
                f"[APT_URL_HAS_CREDENTIALS] {where}: {key} contains credentials, which every user of the host could "
                "read. Put the repository's login in /etc/apt/auth.conf.d/ on the hosts, and its key in a file on the "
                "controller"
            )


def separate_values_from_type_errors(values, options):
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


def _is_secret(name):
    """Whether a variable may contain a secret, so that errors must omit its value."""
    return name.endswith(secrets.VARIABLES)


def _has_example_password(name, value):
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


def validate_password(host, name):
    """Yield the errors in the password variable `name`."""
    value = host.values.get(name)
    if isinstance(value, str) and len(value) < MIN_PASSWORD_LENGTH:
        yield (
            f"[VAR_PASSWORD_TOO_SHORT] {format_variable_with_location(host, name)}: has {len(value)} characters. "
            f"Use at least {MIN_PASSWORD_LENGTH}"
        )
    if isinstance(value, str) and re.search(r"[\n\r\0]", value):
        yield f"[VAR_LINE_BREAK] {format_variable_with_location(host, name)}: contains a line break. Remove it"


def validate_certificate_names(host, variable):
    """Yield an error for each invalid subject alternative name. Non-ASCII names must be IDNA-encoded."""
    names = host.values.get(variable)
    for name in names if isinstance(names, list) else ():
        if _is_host_name_or_ip_address(str(name)) and isinstance(name, str):
            continue
        try:
            ascii_name = str(name).encode("idna").decode()
        except UnicodeError:
            ascii_name = str(name)
        remedy = f". Use {ascii_name}" if ascii_name != str(name) else ""
        yield (
            f"[VAR_INVALID_ADDRESS] {format_variable_with_location(host, variable)}: "
            f"{name!r} is not a host name or IP address{remedy}"
        )


def _is_host_name_or_ip_address(text):
    if ":" in text or re.fullmatch(r"[\d.]+", text):
        with contextlib.suppress(ValueError):
            return bool(ipaddress.ip_address(text))
        return False
    label = "[A-Za-z0-9_][A-Za-z0-9_-]*"
    return bool(re.fullmatch(rf"(\*\.)?{label}(\.{label})*\.?", text))


def validate_thresholds(host, variable, known):
    """Yield the errors in a variable of the form {threshold: number}. `known` contains the valid names."""
    values = host.values.get(variable)
    for name, value in values.items() if isinstance(values, dict) else ():
        where = format_variable_with_location(host, (variable, name), f"{name} in {variable}")
        if REPLACED_KEYS.get(name) in known:
            yield f"[VAR_REPLACED] {where}: no longer exists; use {REPLACED_KEYS[name]}"
        elif name not in known:
            yield f"[VAR_UNKNOWN_KEY] {where}: there is no such threshold{format_spelling_hint(name, known)}"
        elif isinstance(value, bool) or not isinstance(value, (int, float)):
            yield f"[VAR_WRONG_TYPE] {where}: must be a number, not {value!r}"
        elif name.endswith(("ratio", "hit_rate")) and name != "fragmentation_ratio" and not 0 < value < 1:
            yield f"[VAR_OUT_OF_RANGE] {where}: must be a ratio between 0 and 1, such as 0.9, not {value!r}"
        elif value < 0:
            yield f"[VAR_OUT_OF_RANGE] {where}: must be 0 or more, not {value!r}"


def is_unquoted_yaml_off(value, option):
    """Whether `value` is false and `option` has the choice "off". YAML reads an unquoted `off` as false."""
    return value is False and "off" in option.get("choices", ())


def validate_value(value, option, is_secret=False):
    """Return the error in a value's type or choice, or None. `option` is its argument specification."""
    kind = option["type"]
    expected_type = TYPES[kind]
    if kind == "int" and isinstance(value, str) and re.fullmatch(r"-?(0|[1-9]\d*)", value):
        value = int(value)
    if is_unquoted_yaml_off(value, option):
        return None
    if kind == "bool" and isinstance(value, str) and value.lower() in ("true", "false", "yes", "no"):
        value = value.lower() in ("true", "yes")
    if not isinstance(value, expected_type) or (kind in ("int", "float") and isinstance(value, bool)):
        type_names = {
            "str": "a string (in quotes)",
            "path": "a path",
            "dict": "a mapping",
            "list": "a list",
            "bool": "true or false",
            "int": "an integer",
            "float": "a number",
        }
        # List the choices, because YAML reads an unquoted `yes` as a boolean.
        one_of = " or ".join(map(str, option.get("choices", ())))
        problem = f"[VAR_WRONG_TYPE] must be {one_of or type_names[kind]}"
        # Any list or mapping can contain a secret, such as requirepass in redis_config.
        if isinstance(value, (list, dict)):
            return f"{problem}, not {'a list' if isinstance(value, list) else 'a mapping'}"
        if kind in ("list", "dict") and isinstance(value, str):
            return problem + (STRING_HINT if value.lstrip().startswith(("[", "{")) else ", not a string")
        return problem if is_secret else f"{problem}, not {value!r}"
    if kind == "list" and "options" in option:
        found = [
            each for each in (_validate_list_entry(entry, option["options"], is_secret) for entry in value) if each
        ]
        return found[0] if found else None
    if "choices" in option and value not in option["choices"]:
        if REPLACED_CHOICES.get(value) in option["choices"]:
            return f"[VAR_REPLACED] no longer accepts '{value}'; use {REPLACED_CHOICES[value]}"
        return f"[VAR_INVALID_CHOICE] must be {' or '.join(option['choices'])}" + (
            "" if is_secret else f", not '{value}'"
        )
    if kind == "dict" and "options" in option:
        for key in value:
            if REPLACED_KEYS.get(key) in option["options"]:
                return f"[VAR_REPLACED] no longer has the key '{key}'; use {REPLACED_KEYS[key]}"
            if key not in option["options"]:
                return f"[VAR_UNKNOWN_KEY] has an unknown key '{key}'{format_spelling_hint(key, option['options'])}"
            problem = validate_value(value[key], option["options"][key], is_secret)
            if problem:
                return add_context_to_message(key, problem)
    return None


def _validate_list_entry(entry, options, is_secret):
    """Return the error in one entry of a list of mappings, or None."""
    if not isinstance(entry, dict):
        return "[VAR_WRONG_TYPE] must be a list of mappings"
    missing = [key for key, option in options.items() if option.get("required") and key not in entry]
    if missing:
        return f"[VAR_MISSING_KEY] has an entry without the required key {missing[0]}"
    return validate_value(entry, {"type": "dict", "options": options}, is_secret)


def describe_type(value: object) -> str:
    """Return the name of a value's type for error messages, such as "a mapping" or "a list"."""
    kinds: dict = {dict: "a mapping", list: "a list", type(None): "null", datetime.date: "a date"}
    return next((text for known, text in kinds.items() if isinstance(value, known)), type(value).__name__)
