"""Validate systemd OnCalendar expressions on the controller, without running systemd."""

import re

SHORTHANDS = "minutely|hourly|daily|weekly|monthly|yearly|annually|quarterly|semiannually"
_DAYS = "(?:mon|tue|wed|thu|fri|sat|sun|(?:mon|tues|wednes|thurs|fri|satur|sun)day)"
_PART = r"[\d*/,.~]+"
_CALENDAR = re.compile(
    rf"(?:{SHORTHANDS}|(?:{_DAYS}(?:(?:,|\.\.){_DAYS})*)?\s*(?:(?:{_PART}-)?{_PART}-{_PART})?\s*"
    rf"(?:{_PART}:{_PART}(?::{_PART})?)?)(?:\s+[A-Za-z][\w/+-]+)?",
    re.IGNORECASE,
)


def is_systemd_calendar_expression(text: str) -> bool:
    """Whether a string looks like an OnCalendar expression. systemd on the host makes the final check."""
    return bool(text) and text == text.strip() and bool(_CALENDAR.fullmatch(text))
