"""Times of backups as operators write and read them: without a zone they are in UTC."""

import re
import time
from datetime import datetime

from .errors import BackupFailed


def moment(wanted):
    """Return a time in seconds since the epoch, None where it is none.

    It is written so, or as 2026-11-28 20:15[:30] with Z, +01:00 or, as in UTC, nothing behind it.
    """
    # the id of a snapshot has eight digits of sixteen kinds
    if re.fullmatch(r"\d{9,11}(\.\d+)?", wanted):
        return float(wanted)
    found = re.fullmatch(r"(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d(?::\d\d)?) ?(Z|UTC|[+-]\d\d:\d\d)?", wanted)
    if not found:
        return None
    zone = found[3] if found[3] and found[3][0] in "+-" else "+00:00"
    try:
        return datetime.fromisoformat(f"{found[1]}T{found[2]}{zone}").timestamp()
    except ValueError as error:
        raise BackupFailed(f"[RESTORE_TIME_INVALID] {wanted} is no time: {error}") from error


def clock(at):
    return time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(at))
