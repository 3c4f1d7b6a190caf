"""Detect inventory values that YAML reads differently than they look: 0770 becomes 504, and 22:30 becomes 1350."""

from __future__ import annotations

import contextlib
import datetime
import functools
import re
from collections.abc import Iterator

import yaml

from ...module_utils.host.findings import Finding
from ..ansible_compat import get_source_position

# Numbers that YAML reads as they look.
DECIMAL_NUMBER = re.compile(r"[-+]?(0|[1-9][0-9]*)(\.[0-9]+)?")


def find_unintended_yaml_conversions(value: object, name: object = None) -> Iterator[Finding]:
    """Yield an error for each number, date or key in a value that YAML has converted unexpectedly.

    `name` is the key under which the value is defined.
    """
    if isinstance(value, dict):
        for key, each in value.items():
            if not isinstance(key, str):
                yield (
                    Finding(
                        "VAR_YAML_KEY_NOT_STRING",
                        f"YAML reads the key {key} as a boolean or number, as it does with on, no and 12",
                        "Quote the key",
                    )
                )
            yield from (error.about(str(key)) for error in find_unintended_yaml_conversions(each, key))
    elif isinstance(value, (list, tuple)):
        for each in value:
            yield from find_unintended_yaml_conversions(each)
    elif isinstance(value, datetime.date):
        yield Finding(
            "VAR_YAML_UNQUOTED_DATE", f"YAML reads {get_source_text(value) or value} as a date", "Quote the value"
        )
    elif isinstance(value, (int, float)) and not isinstance(value, bool):
        written = get_source_text(value) or _find_number_after_key(name, value)
        if written and not DECIMAL_NUMBER.fullmatch(written):
            yield (
                Finding(
                    "VAR_YAML_AMBIGUOUS_NUMBER",
                    f"YAML reads {written} as {value}",
                    f"Use '{written}' in quotes, or {value}",
                )
            )


def get_source_text(value: object) -> str | None:
    """Return a number or date as it is written in its YAML file, or None if that text is unavailable."""
    # Templates and quoted strings do not match.
    found = re.match(r"[-+.\w:]+", _read_rest_of_line(value))
    return found.group(0).rstrip(":") if found else None


def _find_number_after_key(key: object, number: float) -> str | None:
    """Return the text of a number that has no source position of its own, if its key has one."""
    found = re.match(r"[^:]+: +([-+]?\d[.\w:]*)", _read_rest_of_line(key))
    with contextlib.suppress(ValueError):
        # In merged dictionaries, the key may belong to a definition that was overridden.
        if found and yaml.safe_load(found[1]) == number:
            return found[1]
    return None


def _read_rest_of_line(value: object) -> str:
    """Return the line that defines a value, starting at that value, or "" if it is unknown."""
    path, line, column = get_source_position(value)
    if not path or not line or not column:
        return ""
    lines = _read_lines(path)
    return lines[line - 1][column - 1 :] if line <= len(lines) else ""


@functools.cache
def _read_lines(path: str) -> list[str]:
    try:
        with open(path, encoding="utf-8") as file:
            return file.read().splitlines()
    except (OSError, UnicodeDecodeError):  # encrypted or deleted
        return []
