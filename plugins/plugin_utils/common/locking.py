"""The controller's side of the deployment lock: lock order, the identity of a run, and contention."""

from __future__ import annotations

import contextlib
import getpass
import hashlib
import math
import os
import socket
import time
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from ...module_utils.host import wait
from ...module_utils.host.quoting import escape_unprintable

POLL_SECONDS = 3


@dataclass(frozen=True)
class LockHost:
    """A host that can store the lock `name`."""

    name: str
    host: str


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


class Attempt(NamedTuple):
    # The lease that is in force, or None if the host could not be asked.
    lease: Lease | None
    # Another run that was active during the attempt.
    overlapped: Holder | None = None


def list_lock_hosts(product: str, deployments: Mapping[str, Iterable[str]]) -> list[LockHost]:
    """Return the hosts that can store the locks against concurrent playbook runs.

    `deployments` is {name: its database servers}. Each has one lock, named <product>-<name>. The result is sorted, so
    that all runs take the locks in the same order.
    """
    return [LockHost(f"{product}-{name}", host) for name in sorted(deployments) for host in sorted(deployments[name])]


def identify_process(pid: int) -> str:
    """Return an ID of the process `pid` that differs between controllers, and from later processes with that PID."""
    return hashlib.sha256(repr((_read_pid_namespace(), pid, _read_process_start_time(pid))).encode()).hexdigest()[:16]


def build_lock_holder_record(pid: int, playbook: str) -> Holder:
    """Return the record that identifies the ansible-playbook process `pid` as a lock holder."""
    try:
        user = getpass.getuser()
    except (KeyError, OSError):  # containers may run with a UID that has no name
        user = str(os.getuid())
    return Holder(
        id=identify_process(pid),
        namespace=_read_pid_namespace(),
        pid=pid,
        started=_read_process_start_time(pid),
        user=os.environ.get("SUDO_USER") or user,
        controller=socket.gethostname(),
        playbook=playbook,
        since=time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime()),
    )


def describe_lock_holder(holder: Holder) -> str:
    return escape_unprintable(
        f"{holder.user}@{holder.controller} ({holder.playbook}, PID {holder.pid}) since {holder.since}"
    )


def is_lock_holder_running(holder: Holder) -> bool:
    """Whether the ansible-playbook process that holds a lock is still running. It must be on this controller."""
    return _read_process_start_time(holder.pid) == holder.started


def acquire_deployment_lock(
    request: Callable[[str], Lease | None], holder: Holder, on_wait: Callable[[Lease], object]
) -> Attempt:
    """Try to acquire the lock that prevents concurrent playbook runs on a deployment.

    If the run that holds the lock has ended, this run takes the lock over. If that run is on another controller, this
    run waits until the lock is renewed, is released or expires.

    * request: a function that makes one attempt. It takes the ID of the lock holder to replace, or "".
    * holder: this run's record, from build_lock_holder_record().
    * on_wait: a function that is called with the other run's lease when the wait starts.
    """
    first, replace = None, ""
    for _elapsed in wait.poll(math.inf, POLL_SECONDS):
        lease = request(replace)
        while lease and _is_abandoned(lease.holder, holder):
            replace = lease.holder.id
            lease = request(replace)
        if not lease:
            break
        if lease.holder.id == holder.id:
            was_released = first and lease.renewed < first.renewed + first.duration
            return Attempt(lease, first.holder if first and was_released else None)
        if lease.holder.namespace == holder.namespace or (first and lease != first):
            return Attempt(lease, lease.holder)
        if not first:
            on_wait(lease)
        first = lease
    return Attempt(None)


def _is_abandoned(other: Holder, own: Holder) -> bool:
    return other.id != own.id and other.namespace == own.namespace and not is_lock_holder_running(other)


def _read_pid_namespace() -> str:
    """Return an identifier of this process's PID namespace.

    The PID of a lock holder can be checked only from the same namespace.
    """
    parts = [socket.gethostname(), str(os.getuid())]
    with contextlib.suppress(OSError):
        parts += [Path("/proc/sys/kernel/random/boot_id").read_text("ascii").strip(), os.readlink("/proc/self/ns/pid")]
    return " ".join(parts)


def _read_process_start_time(pid: int) -> str | None:
    """Return the start time of process `pid`, which distinguishes it from a later process with the same PID.

    Return None if the process has exited, and '' if it is running but the system has no /proc.
    """
    try:
        if not os.path.exists("/proc/self/stat"):
            os.kill(pid, 0)
            return ""
        # Fields 3 (state) and 22 (starttime) of proc_pid_stat(5).
        fields = Path(f"/proc/{int(pid)}/stat").read_bytes().rpartition(b")")[2].decode().split()
    except OSError:
        return None
    return None if fields[0] == "Z" else fields[19]
