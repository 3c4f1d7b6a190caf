"""Locks on a managed host: between the tasks for its instances, and between playbook runs."""

from __future__ import annotations

import contextlib
import fcntl
import glob
import json
import os
import time
from collections.abc import Iterator
from dataclasses import dataclass

from . import fs, records, systemd, wait
from .findings import Finding

TIMEOUT_SECONDS = 600


@contextlib.contextmanager
def hold_machine_lock(lock_name: str) -> Iterator[None]:
    """Hold the named machine-wide lock for the duration of the block. Raises TimeoutError."""
    fs.makedirs(systemd.RUNTIME_DIRECTORY)
    with fs.open(os.path.join(systemd.RUNTIME_DIRECTORY, f"{lock_name}.lock"), "w", encoding="ascii") as file:
        for _elapsed in wait.poll(TIMEOUT_SECONDS, 0.02):
            with contextlib.suppress(BlockingIOError):
                fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
                break
        else:
            problem = f"another process has held {file.name} for {TIMEOUT_SECONDS} s; see `lslocks`"
            raise TimeoutError(Finding("HOST_LOCK_TIMEOUT", problem))
        yield


# -- Locks on a managed host that expire unless they are renewed.
#
# A lock is a directory with at most one lease, a JSON file that is named after its holder's ID. A holder releases the
# lock by deleting that file, so a late release cannot remove the lease of a successor.


@dataclass(frozen=True)
class Holder:
    """The ansible-playbook process that holds a lease."""

    id: str
    # The controller's PID namespace, and the process in it. `started` is its start time in clock ticks.
    namespace: str = ""
    pid: int = 0
    started: str | None = None
    user: str = ""
    controller: str = ""
    playbook: str = ""
    since: str = ""


@dataclass(frozen=True)
class Lease:
    holder: Holder
    # Seconds on the host's monotonic clock.
    renewed: float
    duration: float


def acquire_lease(directory: str, holder: Holder, duration: float, replace: str = "") -> Lease:
    """Take or renew the lease, an expiring lock that keeps two playbook runs from changing this host at once.

    Return the current lease. The call succeeded if its holder has the
    caller's run ID; otherwise another run has the lease. To take over the lease of a run that has exited, pass its ID
    as `replace`. Times are seconds on this host's monotonic clock.
    """
    fs.makedirs(directory)
    with fs.open(f"{directory}/.mutex", "w", encoding="ascii") as mutex:
        os.fchmod(mutex.fileno(), 0o600)
        fcntl.flock(mutex, fcntl.LOCK_EX)
        for path in {*fs.glob(f"{glob.escape(directory)}/*.json")} - {get_lease_path(directory, holder)}:
            lease = _read_unexpired_lease(path)
            if lease and path != f"{directory}/{replace}.json":
                return lease
            fs.unlink(path, missing_ok=True)
        lease = Lease(holder, time.monotonic(), duration)
        fs.write_text(get_lease_path(directory, holder), json.dumps(records.dump(lease)) + "\n")
        return lease


def get_lease_path(directory: str, holder: Holder) -> str:
    return f"{directory}/{holder.id}.json"


def _read_unexpired_lease(path: str) -> Lease | None:
    with contextlib.suppress(ValueError):
        lease = records.load(Lease, json.loads(fs.read_text_or_empty(path)))
        # A negative age means that the file has survived a reboot.
        if 0 <= time.monotonic() - lease.renewed < lease.duration:
            return lease
    return None
