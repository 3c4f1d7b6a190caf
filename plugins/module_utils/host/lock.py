"""Locks between the tasks for the instances on one machine."""

from __future__ import annotations

import contextlib
import fcntl
import os
from collections.abc import Iterator
from typing import IO

from . import activity, fs, systemd, wait
from .findings import Finding

TIMEOUT_SECONDS = 600


def open_lock_file(path: str) -> IO[str]:
    """Open a file for flock(). It is private, because anyone who can read a file can lock it."""
    return fs.open(path, "w", permissions=0o600, encoding="ascii")


def acquire_lock(file: IO[str], seconds: float, interval: float, waiting_for: str = "") -> bool:
    """Lock an open file exclusively, and return False on timeout. The task's progress shows `waiting_for`."""
    for _elapsed in wait.poll(seconds, interval):
        with contextlib.suppress(BlockingIOError):
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return True
        if waiting_for:
            activity.show({"": activity.Work(f"waiting for {waiting_for}")})
    return False


@contextlib.contextmanager
def hold_machine_lock(lock_name: str, seconds: float = TIMEOUT_SECONDS, waiting_for: str = "") -> Iterator[None]:
    """Hold the named machine-wide lock for the duration of the block. Raises TimeoutError."""
    fs.makedirs(systemd.RUNTIME_DIRECTORY)
    with open_lock_file(os.path.join(systemd.RUNTIME_DIRECTORY, f"{lock_name}.lock")) as file:
        if not acquire_lock(file, seconds, 0.02, waiting_for):
            problem = f"another process has held {file.name} for {seconds} s; see `lslocks`"
            raise TimeoutError(Finding("HOST_LOCK_TIMEOUT", problem))
        yield
