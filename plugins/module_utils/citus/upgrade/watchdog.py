"""End a step of the upgrade when its programs and servers have stopped working.

pg_upgrade, a shutdown and Citus's functions have no common counter. While they progress, however, one of their
processes uses the CPU or completes disk requests. See proc_pid_stat(5) and proc_pid_status(5).
"""

from __future__ import annotations

import contextlib
import os
import re
import select
import signal
import socket
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ...host import fs, progress, sandbox, systemd, wait
from ...host.errors import Failed
from ...host.findings import Finding
from ...host.unit_paths import is_within
from ..spec import SUPERUSER

STALL_SECONDS: float = progress.PAUSE_SECONDS
SAMPLE_SECONDS, EXIT_SECONDS = 1, 30
# The share of one CPU that counts as work. An idle server and the polling of pg_ctl use far less.
MIN_CPU_SHARE = 0.02


@dataclass(frozen=True)
class Scope:
    """The processes of a step. They are found by their current directory, because systemd starts them."""

    # The temporary directory, in which all programs and the new server run.
    work: str
    # The old data directory and units, unless they serve clients throughout the step.
    data_dir: str = ""
    units: Sequence[str] = ()


@dataclass(frozen=True)
class _Process:
    name: str
    # Including the children that have ended.
    cpu_seconds: float
    is_waiting_for_disk: bool
    # The number of waits that it has begun.
    waits: int


@contextlib.contextmanager
def kill_when_stalled(scope: Scope) -> Iterator[None]:
    """Kill the processes if they stall during the block, which ends any wait for them, and then raise Failed.

    A child process watches them, because a thread could not switch to the user postgres on its own.
    """
    ours, theirs = socket.socketpair()
    if not (child := os.fork()):
        try:
            ours.close()
            _watch(scope, theirs)
        finally:
            os._exit(0)
    theirs.close()
    try:
        yield
    finally:
        with ours:
            ours.shutdown(socket.SHUT_WR)
            os.waitpid(child, 0)
            killed = ours.recv(1000).decode(errors="replace").partition("\n")[0]
        if killed:
            problem = f"it made no progress for {STALL_SECONDS:.0f} s, so {killed} had to be killed"
            remedy = "Check this node's disks and kernel log, the other nodes and the backup repository"
            raise Failed(Finding("CITUS_UPGRADE_STALLED", problem, remedy))


def _watch(scope: Scope, parent: socket.socket) -> None:
    """Return when the parent closes the connection. Send it a line after each stall."""
    while True:
        activity = _Activity(scope)
        for _elapsed in wait.poll_while_progressing(activity.count, STALL_SECONDS, 0):
            if select.select([parent], [], [], SAMPLE_SECONDS)[0]:
                return
        names = ", ".join(sorted({each.name for each in activity.processes.values()}))
        parent.sendall(f"{names or 'its service'}\n".encode())
        _kill([*activity.processes], scope.units)


def _kill(pids: Sequence[int], units: Sequence[str]) -> None:
    with fs.as_user(SUPERUSER):
        for pid in pids:
            with contextlib.suppress(OSError):
                os.kill(pid, signal.SIGKILL)
    for unit in units if sandbox.USES_SYSTEMD else ():
        with contextlib.suppress(RuntimeError):  # It is not running.
            systemd.run_systemctl("kill", "--signal=KILL", unit)
    # Until then, PostgreSQL takes its lock file for that of a running server.
    wait.until(lambda: not any(fs.exists(f"/proc/{pid}") for pid in pids), EXIT_SECONDS)


class _Activity:
    def __init__(self, scope: Scope) -> None:
        self._scope = scope
        self._cpu_seconds = 0.0
        self._disk_samples = 0
        self.processes = _list_processes(scope)

    def count(self) -> int:
        """Take a sample, and return a number that rises as long as the processes work."""
        previous, self.processes = self.processes, _list_processes(self._scope)
        for pid, now in self.processes.items():
            before = previous.get(pid, _Process(now.name, cpu_seconds=0, is_waiting_for_disk=False, waits=0))
            self._cpu_seconds += max(0, now.cpu_seconds - before.cpu_seconds)
            # A process that waits for a dead disk never begins another wait.
            self._disk_samples += now.is_waiting_for_disk and now.waits > before.waits
        return self._disk_samples + int(self._cpu_seconds / (MIN_CPU_SHARE * STALL_SECONDS))


def _list_processes(scope: Scope) -> dict[int, _Process]:
    work, data_dir = fs.realpath(scope.work), scope.data_dir and fs.realpath(scope.data_dir)
    found = {}
    # This hides the processes of other users. In a container, root may not read the link cwd.
    with fs.as_user(SUPERUSER):
        for pid in filter(str.isdigit, fs.listdir("/proc")):
            with contextlib.suppress(OSError, LookupError, ValueError):  # The process has ended, or is another user's.
                directory = os.readlink(f"/proc/{pid}/cwd")
                if is_within(directory, [work]) or directory == data_dir:
                    process = _read_process(pid)
                    # An operator's shell may be in the data directory.
                    if directory != data_dir or process.name == "postgres":
                        found[int(pid)] = process
    return found


def _read_process(pid: str) -> _Process:
    status = dict(re.findall(r"(?m)^(\w+):\t(.*)", fs.read_text_or_empty(f"/proc/{pid}/status")))
    ticks = fs.read_text_or_empty(f"/proc/{pid}/stat").rpartition(") ")[2].split()[11:15]
    return _Process(
        name=status["Name"],
        cpu_seconds=sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK"),
        is_waiting_for_disk=status["State"].startswith("D"),
        waits=int(status["voluntary_ctxt_switches"]),
    )
