"""Parse and format backup timestamps. The default time zone is UTC."""

from __future__ import annotations

import re
import time
from datetime import datetime

from ..host.findings import Finding
from .errors import BackupFailed


def parse_timestamp(wanted: str) -> float | None:
    """Parse a timestamp into Unix time. Return None if the string is not a timestamp.

    Accepts Unix time, or 2026-11-28 20:15[:30] with an optional Z or +01:00. Raises BackupFailed for an invalid date.
    """
    # Require 9 digits, because a snapshot ID has 8 hexadecimal digits.
    if re.fullmatch(r"\d{9,11}(\.\d+)?", wanted):
        return float(wanted)
    found = re.fullmatch(r"(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d(?::\d\d)?) ?(Z|UTC|[+-]\d\d:\d\d)?", wanted)
    if not found:
        return None
    zone = found[3] if found[3] and found[3][0] in "+-" else "+00:00"
    try:
        return datetime.fromisoformat(f"{found[1]}T{found[2]}{zone}").timestamp()
    except ValueError as error:
        raise BackupFailed(
            Finding(
                "RESTORE_TIME_INVALID",
                f"{wanted} is not a valid time: {error}",
                "Use a UTC time such as 2026-11-28 20:15",
            )
        ) from error


def format_timestamp(at: float) -> str:
    return time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(at))
