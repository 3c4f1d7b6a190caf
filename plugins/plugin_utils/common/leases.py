"""This run's record of its lock leases. Ansible's workers share no memory, so it is a directory on the controller."""

from __future__ import annotations

import math
import os
import time
from pathlib import Path
from urllib.parse import quote, unquote

from ansible import constants

from ...module_utils.host import wait
from ...module_utils.host.findings import Finding
from . import locking

_REMEDY = "Rerun the playbook when no other run is active. It continues where this run stopped."


class LeaseLedger:
    """Create it in a worker process, whose parent is ansible-playbook.

    A lease is an empty file whose modification time is its expiry. That is wall-clock time, because the monotonic clock
    stops while a laptop sleeps.
    """

    def __init__(self) -> None:
        self._directory = Path(constants.DEFAULT_LOCAL_TMP, f"cistern-locks-{locking.identify_process(os.getppid())}")

    def _locate(self, *names: object) -> Path:
        return self._directory.joinpath(*(quote(str(name), safe="") for name in names))

    def _create(self, *names: object) -> Path:
        path = self._locate(*names)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()
        return path

    def add_member(self, lock: str, host: str, duration: int) -> None:
        """Record that `lock` protects `host`, with leases of `duration` seconds."""
        if not self._locate("members", host, lock).exists():
            self._create("members", host, lock).write_text(str(duration), "ascii")

    def begin_attempt(self, lock: str, machine: object) -> bool:
        """Return whether this is the run's first attempt to store a lease of `lock` on `machine`."""
        is_first = not self._locate("attempts", lock, machine).exists()
        self._create("attempts", lock, machine)
        return is_first

    def record_lease(self, lock: str, machine: object, expiry: float) -> None:
        """Record a new or renewed lease that lasts until the Unix time `expiry`."""
        os.utime(self._create("leases", lock, machine), (expiry, expiry))

    def record_takeover(self, lock: str) -> None:
        self._create("taken", lock)

    def list_expiries(self, lock: str) -> list[float]:
        return [path.stat().st_mtime for path in self._locate("leases", lock).glob("*")]

    def find_loss(self, host: str) -> Finding | None:
        """Return an error if this run must not change `host`.

        A takeover of any lock stops all hosts. If all leases of a lock have expired, for example during a reboot, its
        members wait for one more lease duration, because a renewal shows whether another run has come between.
        """
        members = self._locate("members", host).glob("*")
        durations = {unquote(path.name): int(path.read_text("ascii") or 0) for path in members}
        expired: list[str] = []
        for _elapsed in wait.poll(max(durations.values(), default=0)):
            expired = [lock for lock in durations if max(self.list_expiries(lock), default=math.inf) < time.time()]
            if taken := sorted(unquote(path.name) for path in self._locate("taken").glob("*")):
                problem = f"Another run has taken the lock {', '.join(taken)}, so this run starts no further step"
                return Finding("LOCK_LOST", problem, _REMEDY)
            if not expired:
                return None
        problem = f"This run cannot renew the lock {', '.join(expired)}, so it starts no further step on {host}"
        return Finding("LOCK_LOST", problem, f"Check the SSH connections to the deployment's hosts. {_REMEDY}")
