"""A host-wide lock, so that concurrent tasks for several instances do not write the same file at once."""

import contextlib
import fcntl
import os
import time

from . import fs, systemd
from .findings import Finding

TIMEOUT_SECONDS = 600


@contextlib.contextmanager
def hold_machine_lock(lock_name):
    """Hold the named machine-wide lock for the duration of the block. Raises TimeoutError."""
    fs.makedirs(systemd.RUNTIME_DIRECTORY)
    with fs.open(os.path.join(systemd.RUNTIME_DIRECTORY, f"{lock_name}.lock"), "w", encoding="ascii") as file:
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while True:
            with contextlib.suppress(BlockingIOError):
                fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
                break
            if time.monotonic() > deadline:
                raise TimeoutError(
                    Finding(
                        "HOST_LOCK_TIMEOUT",
                        f"another process has held {file.name} for {TIMEOUT_SECONDS} s; see `lslocks`",
                    )
                )
            time.sleep(0.02)
        yield
