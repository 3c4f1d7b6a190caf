#!/usr/bin/env python3
"""Measure how long restore points pause the writes to a Citus cluster on loopback. Needs real Citus.

Updates the table in docs/concepts/reliability.md, and exits with status 1 if a write fails or exceeds the limit.
"""

import contextlib
import datetime
import os
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "collections"))

import citus_packages
import report
from local_citus import LocalCitus
from local_citus_backups import run_job
from restore_point_load import hold_transaction, start_cluster, write_continuously

POINTS = 5
BASELINE_SECONDS = 5
MAX_WRITE_SECONDS = 1
LOADS = {
    "nearly idle: 2 clients, 20 ms between writes": {"pairs": 1, "pause": 0.02},
    "8 clients at full speed": {},
    "8 clients, `pause_workers`": {"pause_workers": True},
    "8 clients, and a transaction that stays open for 5 s": {"open_seconds": 5},
}


def measure(
    cluster: LocalCitus, pairs: int = 4, pause: float = 0, pause_workers: bool = False, open_seconds: int = 0
) -> tuple[float, float, float]:
    """Return the seconds of the slowest write before and during the restore points, and of the slowest job."""
    node = cluster.coordinator
    durations = []
    with write_continuously([node] * pairs, pause) as longest:
        time.sleep(BASELINE_SECONDS)
        baseline = longest.value
        longest.value = 0
        for _point in range(POINTS):
            with hold_transaction(node, open_seconds) if open_seconds else contextlib.nullcontext():
                began = time.monotonic()
                run_job(cluster, node, "point", pause_workers=pause_workers)
                durations.append(time.monotonic() - began)
    return baseline, longest.value, max(durations)


def run() -> bool:
    with start_cluster() as cluster:
        version = cluster.value("SHOW citus.version")
        results = {title: measure(cluster, **options) for title, options in LOADS.items()}
    text = f"| Load | Slowest write before | Slowest write during {POINTS} points | Slowest job |\n"
    text += "|---|---:|---:|---:|\n"
    for title, (before, during, job) in results.items():
        text += f"| {title} | {before:.2f} s | {during:.2f} s | {job:.1f} s |\n"
    text += f"\nMeasured on {datetime.date.today()}, on one machine ({os.cpu_count()} cores); Citus {version}.\n"
    print(text)
    report.replace_section("restore-points", text)
    return all(during <= MAX_WRITE_SECONDS for _before, during, _job in results.values())


if __name__ == "__main__":
    # As in tests/conftest.py: the modules and servers run on this machine.
    os.environ["CISTERN_TEST_WITHOUT_ROOT"] = "1"
    os.umask(0o022)
    if citus_packages.get_source(citus_packages.get_host_target()).is_real:
        sys.exit(not run())
    print("Skipped: the Citus stand-in takes no locks for a restore point.")
