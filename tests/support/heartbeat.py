"""Measure stalls of the test machine, so that they can be subtracted from measured write gaps."""

import os
import tempfile
import time

from background import Background

INTERVAL_SECONDS = 0.02
# A longer delay, in seconds, indicates a stalled disk or scheduler.
STALL_SECONDS = 0.05


class Heartbeat(Background):
    """A thread that repeatedly sleeps and syncs a write to disk, and records each delay.

    The lab hosts share this machine's CPUs and disk, so they stall at the same times.
    """

    def __init__(self):
        super().__init__()
        self._late = []

    def gap(self, load):
        """Return the longest write gap of a workload in seconds, excluding stalls of the test machine."""
        longest = 0.0
        for gap, began in sorted(load.gaps(), reverse=True):
            if gap <= longest:
                break
            longest = max(longest, self.without(gap, began))
        return longest

    def without(self, gap, began):
        """Return the duration of a gap minus the stalls that occurred during it."""
        late = [late for at, late in self._late if began <= at <= began + gap + INTERVAL_SECONDS]
        return gap - sum(each for each in late if each > STALL_SECONDS)

    def _run(self):
        with tempfile.TemporaryFile() as file:
            while not self._stop.is_set():
                began = time.monotonic()
                self._stop.wait(INTERVAL_SECONDS)
                file.write(b"x")
                file.flush()
                os.fsync(file.fileno())
                now = time.monotonic()
                self._late.append((now, now - began - INTERVAL_SECONDS))
