"""Quote .env values so that python-dotenv, dash and bash all read the same string."""

from __future__ import annotations

import re
from collections.abc import Mapping

from ...module_utils.app_env.spec import SPELLINGS, UNSET
from ...module_utils.host.findings import Finding
from ..common.validation import describe_type

# Variables that are read-only in the shell, or that the shell overwrites.
SHELL_VARIABLES = re.compile(
    r"_|UID|EUID|PPID|GROUPS|SHELLOPTS|BASH(OPTS|PID|_.*)?|LINENO|OPTIND|RANDOM|SRANDOM|SECONDS|EPOCH(SECONDS|REALTIME)"
    r"|DIRSTACK|FUNCNAME|HISTCMD"
)
PLAIN = re.compile(r"[A-Za-z0-9_.:/@%+,=-]+")


def format_lines(values: Mapping[str, object]) -> list[str]:
    """Convert {key: value} to the KEY=value lines of an .env file."""
    return [f"{key}={quote_value(format_value(value))}" for key, value in values.items()]


def quote_value(text: str) -> str:
    """Quote a string for use as the value in a KEY=value line of an .env file."""
    if PLAIN.fullmatch(text):
        return text
    # Even in single quotes, python-dotenv expands ${...} and interprets backslashes.
    if not any(part in text for part in ("'", "\\", "${")):
        return f"'{text}'"
    out = "".join(_escape_character(char) for char in text)
    # python-dotenv 1.2.2 and older misread a trailing \\" as an escaped quote.
    end = SPELLINGS[""] if text.endswith("\\") else ""
    return f'"{out}{end}"'


def _escape_character(char: str) -> str:
    return SPELLINGS.get(char) or ("\\" + char if char in '"\\' else char)


def format_value(value: object) -> str:
    """Convert an inventory scalar to an .env string. Raises ValueError without showing the possibly secret value."""
    if isinstance(value, bool):
        return "true" if value else "false"
    if not isinstance(value, (str, int, float)):
        raise ValueError(
            Finding("VAR_WRONG_TYPE", f"must be a string, number or boolean, not {describe_type(value)}; quote it")
        )
    text = str(value)
    if re.search(r"[\n\r\0]", text):
        raise ValueError(
            Finding(
                "VAR_LINE_BREAK", "must not contain line breaks or NUL characters; encode it, for example in base64"
            )
        )
    try:
        text.encode()
    except UnicodeEncodeError:
        raise ValueError(
            Finding("APP_ENV_INVALID_ENCODING", "is not valid UTF-8; encode it, for example in base64")
        ) from None
    return text


def validate_value(value: object) -> Finding | None:
    """Return the reason why a value cannot be written to an .env file, or None."""
    try:
        format_value(value)
    except ValueError as error:
        return error.args[0]
    return None


def validate_variable_name(key: object) -> Finding | None:
    """Return the reason why a variable name is invalid, or None."""
    if not isinstance(key, str) or not re.fullmatch(r"[A-Za-z_][A-Za-z0-9_]*", key):
        return Finding(
            "APP_ENV_NAME_INVALID", "is not a valid name; use letters, digits and _, and do not start with a digit"
        )
    if key == UNSET:
        return Finding("APP_ENV_NAME_RESERVED", "is reserved for quoting in the .env file; use another name")
    if SHELL_VARIABLES.fullmatch(key):
        return Finding(
            "APP_ENV_SHELL_VARIABLE", "is a special shell variable that an .env file cannot set; use another name"
        )
    return None
