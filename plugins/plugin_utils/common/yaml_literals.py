"""Detect inventory values that YAML reads differently than they look: 0770 becomes 504, and 22:30 becomes 1350."""

from __future__ import annotations

import datetime
import functools
import re
from collections.abc import Iterator

from ...module_utils.host.findings import Finding
from ..ansible_compat import get_source_position

# Numbers that YAML reads as they look.
DECIMAL_NUMBER = re.compile(r"[-+]?(0|[1-9][0-9]*)(\.[0-9]+)?")


def find_unintended_yaml_conversions(value: object) -> Iterator[Finding]:
    """Yield an error for each number, date or key in a value that YAML has converted unexpectedly."""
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
            yield from (error.about(str(key)) for error in find_unintended_yaml_conversions(each))
    elif isinstance(value, (list, tuple)):
        for each in value:
            yield from find_unintended_yaml_conversions(each)
    elif isinstance(value, datetime.date):
        yield Finding(
            "VAR_YAML_UNQUOTED_DATE", f"YAML reads {get_source_text(value) or value} as a date", "Quote the value"
        )
    elif isinstance(value, (int, float)) and not isinstance(value, bool):
        written = get_source_text(value)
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
    path, line, column = get_source_position(value)
    if not path or not line or not column:
        return None
    lines = _read_lines(path)
    text = lines[line - 1][column - 1 :] if line <= len(lines) else ""
    # Templates and quoted strings do not match.
    found = re.match(r"[-+.\w:]+", text)
    return found.group(0).rstrip(":") if found else None


@functools.cache
def _read_lines(path: str) -> list[str]:
    try:
        with open(path, encoding="utf-8") as file:
            return file.read().splitlines()
    except (OSError, UnicodeDecodeError):  # encrypted or deleted
        return []
