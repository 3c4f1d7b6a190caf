"""Locks on a managed host that expire unless they are renewed.

A lock is a directory with at most one lease, a JSON file that is named after its holder's ID. A holder releases the
lock by deleting that file, so a late release cannot remove the lease of a successor.
"""

import contextlib
import fcntl
import glob
import json
import os
import time

from . import fs


def acquire_lease(directory: str, holder: dict, duration: float, replace: str = "") -> dict:
    """Take or renew the lease, an expiring lock that keeps two playbook runs from changing this host at once.

    Return the current lease as {holder, renewed, duration}. The call succeeded if holder["id"] in the result is the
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
        lease = {"holder": holder, "renewed": time.monotonic(), "duration": duration}
        fs.write_text(get_lease_path(directory, holder), json.dumps(lease) + "\n")
        return lease


def get_lease_path(directory: str, holder: dict) -> str:
    return f"{directory}/{holder['id']}.json"


def _read_unexpired_lease(path):
    with contextlib.suppress(ValueError, KeyError, TypeError):
        lease = json.loads(fs.read_text_or_empty(path))
        # A negative age means that the file has survived a reboot.
        if 0 <= time.monotonic() - lease["renewed"] < lease["duration"]:
            return lease
    return None
