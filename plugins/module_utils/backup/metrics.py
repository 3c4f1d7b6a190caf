"""How programs of backups tell their figures, as the textfile collector of the node exporter reads them."""

import contextlib
import os
import re
import subprocess
import sys
from datetime import datetime

from ..host import textfile

CALENDAR = "/usr/bin/systemd-analyze"
# Some that have times of a day on days of a week leave out a weekend.
MOMENTS = 1000


def exposition(prefix, metrics, deployment, values):
    """Return the text of a file: `metrics` are {name: what it is}, one whose value is None is left out. Pure."""
    return textfile.format_gauges(
        (prefix + name, metrics[name], {"deployment": deployment}, value)
        for name, value in values.items()
        if value is not None
    )


@contextlib.contextmanager
def log_write_errors(path):
    """Log any error in the block and continue, so that a backup never fails because of its metrics."""
    try:
        yield
    except Exception as error:
        sys.stderr.write(f"[BACKUP_METRICS_NOT_WRITTEN] Cannot update {path}: {error}\n")


def period(calendar):
    """Return the longest time in seconds between two of the next moments of an OnCalendar of systemd."""
    moments = _moments(calendar, TZ="UTC")
    return max((later - each for each, later in zip(moments, moments[1:])), default=None)


def last_moment(calendar, now):
    """Return the last moment of an OnCalendar that has been, None where none has: the same on each of several hosts."""
    since, last = now - (period(calendar) or 366 * 86400) - 1, None
    while True:
        moments = _moments(calendar, f"--base-time=@{int(since)}")
        been = [each for each in moments if each <= now]
        last = been[-1] if been else last
        if len(been) < len(moments) or not moments:
            return last
        since = last


def _moments(calendar, *options, **environment):
    """Return the next moments, in seconds since the epoch; without TZ by the zone of the machine, as timers go off."""
    words = [CALENDAR, "calendar", f"--iterations={MOMENTS}", *options, calendar]
    shown = subprocess.run(
        words, capture_output=True, text=True, check=False, env={**os.environ, "LC_ALL": "C", **environment}
    ).stdout
    return [
        datetime.fromisoformat(f"{each}+00:00").timestamp()
        # Debian 12 has `Iter. #2:`, Debian 13 `Iteration #2:`
        for each in re.findall(
            r"(?:Next elapse|Iter\S+ #\d+|\(in UTC\)): \w+ (\d{4}-\d\d-\d\d \d\d:\d\d:\d\d) UTC", shown
        )
    ]
