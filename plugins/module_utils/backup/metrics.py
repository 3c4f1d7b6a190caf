"""Format backup metrics for node_exporter's textfile collector, and compute the intervals of backup schedules."""

from __future__ import annotations

import contextlib
import os
import re
import subprocess
import sys
from collections.abc import Iterator, Mapping
from datetime import datetime

from ..host import textfile
from ..host.findings import Finding

CALENDAR = "/usr/bin/systemd-analyze"
# Enough iterations for a frequent weekday schedule to include the gap of a weekend.
ITERATIONS = 1000


def format_prometheus_metrics(
    prefix: str, metrics: Mapping[str, str], deployment: str, values: Mapping[str, float | None]
) -> str:
    """Format backup metrics in the Prometheus text format, omitting values that are None. Does no I/O.

    `metrics` is {name: help text} and `values` is {name: value}.
    """
    return textfile.format_gauges(
        textfile.Sample(prefix + name, metrics[name], {"deployment": deployment}, value)
        for name, value in values.items()
        if value is not None
    )


@contextlib.contextmanager
def log_write_errors(path: str) -> Iterator[None]:
    """Log any error in the block and continue, so that a backup never fails because of its metrics."""
    try:
        yield
    except Exception as error:
        finding = Finding("BACKUP_METRICS_NOT_WRITTEN", f"Cannot update {path}: {error}")
        sys.stderr.write(f"{finding}\n")


def compute_longest_schedule_interval(calendar: str) -> float | None:
    """Return the longest interval of an OnCalendar schedule in seconds, or None if it does not repeat."""
    moments = _list_scheduled_times(calendar, TZ="UTC")
    return max((later - each for each, later in zip(moments, moments[1:])), default=None)


def find_last_scheduled_time(calendar: str, now: float) -> float | None:
    """Return the most recent Unix time at which a systemd OnCalendar schedule was due, or None."""
    since, last = now - (compute_longest_schedule_interval(calendar) or 366 * 86400) - 1, None
    while True:
        moments = _list_scheduled_times(calendar, f"--base-time=@{int(since)}")
        elapsed = [each for each in moments if each <= now]
        last = elapsed[-1] if elapsed else last
        if len(elapsed) < len(moments) or not moments:
            return last
        since = elapsed[-1]


def _list_scheduled_times(calendar: str, *options: str, **environment: str) -> list[float]:
    """Return the next trigger times of a systemd OnCalendar schedule, as Unix times.

    Like a timer, the schedule uses the host's time zone unless TZ is set.
    """
    command = [CALENDAR, "calendar", f"--iterations={ITERATIONS}", *options, calendar]
    output = subprocess.run(
        command, capture_output=True, text=True, check=False, env={**os.environ, "LC_ALL": "C", **environment}
    ).stdout
    return [
        datetime.fromisoformat(f"{each}+00:00").timestamp()
        # Debian 12 has `Iter. #2:`, Debian 13 `Iteration #2:`
        for each in re.findall(
            r"(?:Next elapse|Iter\S+ #\d+|\(in UTC\)): \w+ (\d{4}-\d\d-\d\d \d\d:\d\d:\d\d) UTC", output
        )
    ]
