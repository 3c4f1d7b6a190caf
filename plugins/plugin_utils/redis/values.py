"""Validate a directive's value against its schema entry. There is one check per type."""

import ipaddress
import re
from collections.abc import Callable

from ...module_utils.host.findings import Finding
from ..common.yaml_literals import get_source_text
from .conf_syntax import MULTI_ARGUMENT_TYPES, Rule, parse_size

TITLE_WORDS = ("title", "listen-addr", "server-mode", "config-file", "port", "tls-port", "unixsocket")
TITLE = re.compile(r"\{\{|\{(" + "|".join(TITLE_WORDS) + r")\}")
Check = Callable[[str, Rule], Finding | None]


def validate_directive_arguments(arguments: list[str], spec: Rule) -> Finding | None:
    """Return the error in the arguments of one redis.conf line, or None if Redis would accept them."""
    kind = spec.type
    if kind in LINE_CHECKS:
        return LINE_CHECKS[kind](arguments, spec)
    if kind in MULTI_ARGUMENT_TYPES:
        return None
    return ARGUMENT_CHECKS.get(kind, _validate_string_argument)(arguments[0], spec)


def validate_yaml_type(value: object, spec: Rule) -> Finding | None:
    """Return an error if YAML has read an unquoted string as a boolean or a number, or None."""
    kind = spec.type
    if kind not in ("bool", "enum", "flags") and isinstance(value, bool):
        return Finding(
            "VAR_YAML_UNQUOTED_BOOLEAN", "YAML reads this value as a boolean", "Quote it if you mean a string"
        )
    if kind == "octal" and isinstance(value, int) and get_source_text(value) is None:
        return Finding(
            "VAR_YAML_AMBIGUOUS_NUMBER", f"the number {value} could be octal or decimal", "Quote it, such as '0770'"
        )
    if spec.secret and isinstance(value, (int, float)):
        return Finding("VAR_YAML_UNQUOTED_NUMBER", "YAML reads this value as a number and may drop zeros", "Quote it")
    if kind != "percents" and isinstance(value, float):
        return Finding("VAR_YAML_UNQUOTED_NUMBER", "YAML reads this value as a float", "Quote it if you mean a string")
    return None


def _validate_integer_argument(text: str, spec: Rule) -> Finding | None:
    low = spec.min
    high = spec.max or (2**31 - 1 if spec.type in ("int", "numbers") else 2**63 - 1)
    if not re.fullmatch(r"0|-?[1-9][0-9]{0,20}", text, re.ASCII):
        return Finding("VAR_WRONG_TYPE", f"must be an integer, not {text!r}")
    return (
        None if low <= int(text) <= high else Finding("VAR_OUT_OF_RANGE", f"must be from {low} to {high}, not {text}")
    )


def _validate_byte_size_argument(text: str, spec: Rule) -> Finding | None:
    low, high = spec.min, spec.max or 2**63 - 1
    try:
        size = parse_size(text)
    except ValueError as error:
        return Finding.from_error("VAR_INVALID_SIZE", error)
    return (
        None
        if low <= size <= high
        else Finding("VAR_OUT_OF_RANGE", f"must be from {low} to {high} bytes, not {text!r}")
    )


def _validate_size_or_percent_argument(text: str, spec: Rule) -> Finding | None:
    if text.endswith("%"):
        fits = re.fullmatch(r"0|[1-9][0-9]?|100", text[:-1], re.ASCII)
        return None if fits else Finding("VAR_OUT_OF_RANGE", f"must be from 0% to 100%, not {text!r}")
    return _validate_byte_size_argument(text, spec) and Finding(
        "VAR_INVALID_SIZE", f"must be a size (256mb) or a percentage (5%), not {text!r}"
    )


def _validate_enum_argument(text: str, spec: Rule) -> Finding | None:
    return (
        None
        if text.lower() in spec.values
        else Finding("VAR_INVALID_CHOICE", f"must be one of {', '.join(spec.values)}, not {text!r}")
    )


def _validate_keyword_list_argument(text: str, spec: Rule) -> Finding | None:
    known = [word.lower() for word in spec.values]
    fits = not text or all(word in known for word in text.lower().split(" "))
    return (
        None
        if fits
        else Finding(
            "VAR_INVALID_CHOICE", f"must be a space-separated list from {', '.join(spec.values)}, not {text!r}"
        )
    )


def _validate_keyspace_event_flags(text: str, spec: Rule) -> Finding | None:
    wrong = sorted(set(text) - set(spec.values))
    return (
        Finding("VAR_INVALID_CHOICE", f"must use only the letters {spec.values}, not {''.join(wrong)!r}")
        if wrong
        else None
    )


def _validate_process_title_template(text: str, spec: Rule) -> Finding | None:
    # The server reads {{ as one brace and requires a non-blank result. The title and the paths may expand to nothing.
    rest = TITLE.sub(lambda found: "x" if found[1] in (None, "listen-addr", "port", "tls-port") else "", text)
    if "{" in TITLE.sub("", text):
        return Finding("VAR_INVALID_CHOICE", "must use only {" + "}, {".join(TITLE_WORDS) + "}")
    return None if rest.strip(" ") else Finding("VAR_EMPTY", "must not produce a blank process title")


def _validate_string_argument(text: str, spec: Rule) -> Finding | None:
    size, high = len(text.encode("utf-8", "surrogateescape")), spec.max
    if size < spec.min:
        return Finding("VAR_EMPTY", "must not be empty")
    return Finding("VAR_TOO_LONG", f"must be at most {high} bytes long, not {size}") if high and size > high else None


def _make_regex_validator(pattern: str, what: str) -> Check:
    fits = re.compile(pattern, re.ASCII)
    return lambda text, spec: (
        _validate_string_argument(text, spec)
        or (None if fits.fullmatch(text) else Finding("VAR_INVALID_FORMAT", f"must be {what}, not {text!r}"))
    )


def _make_ip_address_validator(version: int) -> Check:
    def validate_ip_address(text: str, spec: Rule) -> Finding | None:
        try:
            fits = not text or ipaddress.ip_address(text).version == version
        except ValueError:
            fits = False
        return None if fits else Finding("VAR_INVALID_ADDRESS", f"must be an IPv{version} address, not {text!r}")

    return validate_ip_address


def _validate_flag_arguments(line: list[str], spec: Rule) -> Finding | None:
    words = [word.lower() for word in line]
    wrong = next((found for found in (_validate_enum_argument(word, spec) for word in words or [""]) if found), None)
    both = {"save", "nosave"} <= set(words)
    return wrong or (Finding("REDIS_DIRECTIVE_CONFLICT", "must not contain both `save` and `nosave`") if both else None)


def _validate_bind_addresses(line: list[str], spec: Rule) -> Finding | None:
    if line == [""]:
        return None if spec.default else Finding("VAR_EMPTY", "must name an address")
    wrong = [one for one in line if not re.fullmatch(r"-?(\*|::\*|[A-Za-z0-9_.:%-]+)", one, re.ASCII)]
    if wrong or not line:
        return Finding("VAR_INVALID_ADDRESS", f"must be IP addresses or host names, not {' '.join(wrong)!r}")
    return (
        Finding("VAR_TOO_LONG", f"must be at most {spec.max} addresses, not {len(line)}")
        if spec.max and len(line) > spec.max
        else None
    )


def _validate_percentile_arguments(line: list[str], spec: Rule) -> Finding | None:
    if line in ([], [""]):
        return None
    wrong = [one for one in line if not re.fullmatch(r"[0-9]+(\.[0-9]+)?", one, re.ASCII) or float(one) > 100]
    return Finding("VAR_OUT_OF_RANGE", f"must be percentiles from 0 to 100, not {' '.join(wrong)!r}") if wrong else None


def _validate_integer_arguments(line: list[str], spec: Rule) -> Finding | None:
    if len(line) != spec.count:
        return Finding("VAR_INVALID_FORMAT", f"must be {spec.count} numbers, but has {len(line)} values")
    return next((found for found in (_validate_integer_argument(one, spec) for one in line) if found), None)


def _validate_host_and_port_arguments(line: list[str], spec: Rule) -> Finding | None:
    if len(line) != 2 or not line[0] or [word.lower() for word in line] == ["no", "one"]:
        return Finding("VAR_INVALID_FORMAT", "must be a host and a port, or null to unset it")
    return _validate_integer_argument(line[1], Rule("int", min=1, max=65535)) and Finding(
        "VAR_OUT_OF_RANGE", f"must be a host followed by a port from 1 to 65535, but the port is {line[1]!r}"
    )


def _validate_rdb_save_point(line: list[str], spec: Rule) -> Finding | None:
    if line == [""]:
        return None
    if len(line) != 2:
        return Finding(
            "VAR_INVALID_FORMAT",
            "each save point must be a number of seconds and a number of changes, such as "
            f"'900 1', not {' '.join(line)!r}",
        )
    seconds, changes = (
        _validate_integer_argument(one, Rule("int", min=low)) for one, low in zip(line, (1, 0), strict=True)
    )
    wrong = Finding(
        "VAR_OUT_OF_RANGE",
        "a save point must be a number of seconds (1 or more) and a number of changes (0 or "
        f"more), not {' '.join(line)!r}",
    )
    return wrong if seconds or changes else None


def _validate_client_output_buffer_limits(line: list[str], spec: Rule) -> Finding | None:
    if len(line) != 4:
        return Finding(
            "VAR_INVALID_FORMAT",
            "must have four fields (client class, hard limit, soft limit, soft seconds), such as "
            f"'normal 0 0 0', not {' '.join(line)!r}",
        )
    if line[0].lower() not in ("normal", "replica", "slave", "pubsub"):
        return Finding(
            "VAR_INVALID_CHOICE", f"must start with the client class normal, replica or pubsub, not {line[0]!r}"
        )
    return (
        _validate_byte_size_argument(line[1], Rule("memory"))
        or _validate_byte_size_argument(line[2], Rule("memory"))
        or _validate_integer_argument(line[3], Rule("int"))
    )


def _validate_rename_arguments(arguments: list[str], _spec: Rule) -> Finding | None:
    if len(arguments) != 2:
        return Finding("REDIS_RENAME_MALFORMED", "must be a command and its new name, or '' to disable the command")
    return None


def _validate_loadmodule_path(line: list[str], spec: Rule) -> Finding | None:
    return (
        None
        if line and line[0].startswith("/")
        else Finding("VAR_PATH_NOT_ABSOLUTE", "must start with the absolute path of a module")
    )


LINE_CHECKS = {
    "flags": _validate_flag_arguments,
    "addresses": _validate_bind_addresses,
    "percents": _validate_percentile_arguments,
    "numbers": _validate_integer_arguments,
    "endpoint": _validate_host_and_port_arguments,
    "save": _validate_rdb_save_point,
    "output_limits": _validate_client_output_buffer_limits,
    "module": _validate_loadmodule_path,
    "rename": _validate_rename_arguments,
}
ARGUMENT_CHECKS: dict[str, Check] = {
    "int": _validate_integer_argument,
    "long": _validate_integer_argument,
    "memory": _validate_byte_size_argument,
    "memory_or_percent": _validate_size_or_percent_argument,
    "enum": _validate_enum_argument,
    "words": _validate_keyword_list_argument,
    "events": _validate_keyspace_event_flags,
    "template": _validate_process_title_template,
    "ipv4": _make_ip_address_validator(4),
    "ipv6": _make_ip_address_validator(6),
    "bool": lambda text, spec: (
        None if text.lower() in ("yes", "no") else Finding("VAR_WRONG_TYPE", f"must be true or false, not {text!r}")
    ),
    "octal": _make_regex_validator(r"0?[0-7]{1,3}", "a file mode such as 770"),
    "path": _make_regex_validator(r"(/.*)?", "an absolute path"),
    "filename": _make_regex_validator(r"[^/\\]*", "a file name without slashes"),
    "hostname": _make_regex_validator(r"[A-Za-z0-9.-]{0,255}", "a host name of letters, digits, hyphens and dots"),
    "nodename": _make_regex_validator(r"[^!#$%&()*+:;<>?@\[\]^{|}~]*", "a name without special characters"),
    "locale": _make_regex_validator(
        r"(C|POSIX|[a-z]{2,3}_[A-Z]{2})?(\.[A-Za-z0-9-]+)?(@[a-z]+)?", "the name of a locale such as C.UTF-8"
    ),
}
