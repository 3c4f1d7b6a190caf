"""Locks on a managed host that expire unless they are renewed.

A lock is a directory with at most one lease, a JSON file that is named after its holder's ID. A holder releases the
lock by deleting that file, so a late release cannot remove the lease of a successor.
"""

import contextlib
import fcntl
import json
import os
import time
from pathlib import Path

from ansible_collections.cistern.core.plugins.module_utils.host import atomic


def acquire_lease(directory: Path, holder: dict, duration: float, replace: str = "") -> dict:
    """Take or renew the lease, an expiring lock that keeps two playbook runs from changing this host at once.

    Return the current lease as {holder, renewed, duration}. The call succeeded if holder["id"] in the result is the
    caller's run ID; otherwise another run has the lease. To take over the lease of a run that has exited, pass its ID
    as `replace`. Times are seconds on this host's monotonic clock.
    """
    directory.mkdir(parents=True, exist_ok=True)
    with open(directory / ".mutex", "w", encoding="ascii") as mutex:
        os.fchmod(mutex.fileno(), 0o600)
        fcntl.flock(mutex, fcntl.LOCK_EX)
        for path in {*directory.glob("*.json")} - {get_lease_path(directory, holder)}:
            lease = _read_unexpired_lease(path)
            if lease and path.stem != replace:
                return lease
            path.unlink(missing_ok=True)
        lease = {"holder": holder, "renewed": time.monotonic(), "duration": duration}
        atomic.write_atomically(get_lease_path(directory, holder), json.dumps(lease) + "\n")
        return lease


def get_lease_path(directory: Path, holder: dict) -> Path:
    return directory / f"{holder['id']}.json"


def _read_unexpired_lease(path):
    with contextlib.suppress(FileNotFoundError, ValueError, KeyError, TypeError):
        lease = json.loads(path.read_text(encoding="utf-8"))
        # A negative age means that the file has survived a reboot.
        if 0 <= time.monotonic() - lease["renewed"] < lease["duration"]:
            return lease
    return None
