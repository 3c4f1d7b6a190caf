"""Query and control systemd units with systemctl."""

import contextlib
import math
import os
import re
import subprocess
import time

from . import fs, logs
from .claims import processes
from .contract import UnitOfAnyKind, UnitState
from .findings import Finding

# Holds a timestamp file for each reloaded unit. A reboot clears it, and also restarts the units.
RUNTIME_DIRECTORY = "/run/cistern"
# Seconds that a daemon-reload takes on a busy machine.
DAEMON_RELOAD_SECONDS = 3
QUERY_TIMEOUT_SECONDS = 120
# Database units have no timeouts of their own, and loading or saving a large data set takes minutes.
JOB_TIMEOUT_SECONDS = 3600
# Redis sends its first status as soon as it has parsed its configuration, before it loads any data
# (redisSupervisedSystemd in src/server.c). A process that has been silent for this long never will.
NOTIFICATION_SECONDS = 30
WATCH_INTERVAL_SECONDS = 5
# Matches a deleted shared library that is still mapped as executable; see proc_pid_maps(5).
LIBRARY = re.compile(r"^\S+ ..x. .*/([^/\n]+?\.so(?:\.\d+)*)[^/\n]* \(deleted\)$", re.MULTILINE)
PROPERTIES = (
    *("LoadState", "ActiveState", "UnitFileState", "NeedDaemonReload", "MainPID", "NRestarts"),
    *("ExecMainStartTimestampMonotonic", "ActiveEnterTimestampMonotonic", "SubState", "StatusText"),
)


class Timeout(RuntimeError):
    """systemctl did not return in time. The job continues in systemd."""


class NotNotified(Timeout):
    """A server is running, but systemd will wait forever for it to report that it is ready."""


def _call_systemctl(*words, seconds=QUERY_TIMEOUT_SECONDS, watch=None):
    """Run systemctl and return its result. `watch()` is called periodically, and may raise to stop waiting."""
    deadline = time.monotonic() + (math.inf if seconds is None else seconds)
    with subprocess.Popen(["systemctl", *words], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
        try:
            while (remaining := deadline - time.monotonic()) > 0:
                with contextlib.suppress(subprocess.TimeoutExpired):
                    output, errors = process.communicate(timeout=min(remaining, WATCH_INTERVAL_SECONDS))
                    return subprocess.CompletedProcess(process.args, process.returncode, output, errors)
                if watch:
                    watch()
        finally:
            process.kill()
    raise Timeout(
        Finding(
            "UNIT_TIMEOUT", f"systemctl {' '.join(words)} did not finish within {seconds} s; see `systemctl list-jobs`"
        )
    )


def require_notification(unit: str) -> None:
    """Raise NotNotified if a Redis server or Sentinel is running without notifying systemd, which waits for it."""
    found = _query_properties([unit])[unit]
    pid, started = int(found.get("MainPID") or 0), int(found.get("ExecMainStartTimestampMonotonic") or 0) / 1e6
    is_silent = found.get("SubState") == "start" and pid and not found.get("StatusText")
    if is_silent and time.clock_gettime(time.CLOCK_MONOTONIC) - started > NOTIFICATION_SECONDS:
        raise NotNotified(
            Finding(
                "UNIT_NOT_NOTIFIED",
                f"{unit} is running as process {pid}, but does not notify systemd, so the unit stays "
                "in the state activating. The server needs `supervised systemd` in its configuration file, no other value "
                f"in ExecStart (see `systemctl cat {unit}`), and a build with systemd support. Correct that, make sure "
                f"that its data is saved, run `systemctl restart {unit}` and rerun.",
            )
        )


def read_service_state(unit) -> UnitState:
    """Return the state of a systemd service, such as whether it is active and enabled, and its PID."""
    return read_service_states([unit])[unit]


def read_service_states(units) -> dict[str, UnitState]:
    """Return the state of several systemd services by name, with one call of systemctl."""
    boot = time.time() - time.clock_gettime(time.CLOCK_MONOTONIC)
    return {
        unit: _parse_unit_state(properties, boot)
        for unit, properties in _query_properties_after_daemon_reload(units).items()
    }


def read_unit_states(names) -> dict[str, UnitOfAnyKind]:
    """Return the state of systemd units of any type by name. `since` is the Unix time of activation, or 0."""
    boot = time.time() - time.clock_gettime(time.CLOCK_MONOTONIC)
    found: dict[str, UnitOfAnyKind] = {}
    for name, properties in _query_properties_after_daemon_reload(names).items():
        state, since = _parse_unit_state(properties, boot), int(properties.get("ActiveEnterTimestampMonotonic") or 0)
        found[name] = {
            "load": state["load"],
            "active": state["active"],
            "enabled": state["enabled"],
            "reload": state["reload"],
            "since": boot + since / 1e6 if since else 0,
            "restarts": int(properties.get("NRestarts") or 0),
        }
    return found


def _query_properties_after_daemon_reload(units):
    """Return {unit: {property: text}} from `systemctl show`, after waiting briefly for NeedDaemonReload to clear.

    Enabling any unit sets that flag on all units until the next daemon-reload (unit_file_state_outdated in systemd's
    src/core/unit.c). A parallel task on this machine may be between those two steps.
    """
    deadline = time.monotonic() + DAEMON_RELOAD_SECONDS
    while True:
        found = _query_properties(list(dict.fromkeys(units)))
        if time.monotonic() > deadline or all(each.get("NeedDaemonReload") != "yes" for each in found.values()):
            return found
        time.sleep(0.2)


def _query_properties(units):
    if not units:
        return {}
    # systemctl prints one block per unit, in order, separated by blank lines.
    blocks = _call_systemctl("show", *units, "--property", ",".join(PROPERTIES)).stdout.split("\n\n")
    if len(blocks) != len(units) > 1:
        return {unit: properties for each in units for unit, properties in _query_properties([each]).items()}
    lines = [[line.partition("=") for line in block.splitlines()] for block in blocks]
    return {unit: {key: text for key, _sep, text in each} for unit, each in zip(units, lines)}


def _parse_unit_state(properties, boot) -> UnitState:
    started = int(properties.get("ExecMainStartTimestampMonotonic") or 0)
    pid = int(properties.get("MainPID") or 0)
    return {
        "load": properties.get("LoadState", "not-found"),
        "active": properties.get("ActiveState", "inactive"),
        "enabled": properties.get("UnitFileState", ""),
        "reload": properties.get("NeedDaemonReload") == "yes",
        "pid": pid,
        "started": boot + started / 1e6 if started else 0,
        "replaced": find_binary_replaced_since_process_start(pid),
    }


def find_binary_replaced_since_process_start(pid):
    """Return "its program" or "its library NAME" if an upgrade has replaced that file of a process, otherwise ""."""
    try:
        owner = fs.stat(f"/proc/{pid}")
    except OSError:  # The process is starting or has exited.
        return ""
    return "".join(processes.probe_processes((owner.st_uid, owner.st_gid), [pid], _list_replaced_binary))


def _list_replaced_binary(pid) -> list[str]:
    if os.readlink(f"/proc/{pid}/exe").endswith(" (deleted)"):
        return ["its program"]
    with fs.open(f"/proc/{pid}/maps", encoding="utf-8", errors="replace") as file:
        library = LIBRARY.search(file.read())
    return [f"its library {library[1]}"] if library else []


def read_reload_time(unit) -> float:
    """Return the Unix time at which Cistern last reloaded the unit, or 0."""
    path = os.path.join(RUNTIME_DIRECTORY, unit)
    return fs.stat(path).st_mtime if fs.exists(path) else 0


def record_reload_time(unit, at):
    """Record that the unit was reloaded at the Unix time `at`."""
    fs.makedirs(RUNTIME_DIRECTORY)
    path = os.path.join(RUNTIME_DIRECTORY, unit)
    fs.write_text(path, "", mtime=at)


def read_open_files_limit(pid):
    """Return a process's hard limit on open files."""
    with fs.open(f"/proc/{pid}/limits", encoding="utf-8") as limits:
        return int(next(line.split()[4] for line in limits if line.startswith("Max open files")))


def read_journal_tail(unit):
    """Return the unit's last journal lines as one string."""
    command = ["journalctl", "--no-pager", "--output=cat", "--lines=15", f"--unit={unit}"]
    return logs.read_command_output(*command, seconds=QUERY_TIMEOUT_SECONDS).strip()


def run_systemctl(operation, *units, seconds=JOB_TIMEOUT_SECONDS, notifies=False):
    """Run a systemctl command. Raises RuntimeError with the unit's last journal lines if it fails.

    After a failed start, the unit is stopped. Otherwise systemd would keep restarting it, possibly on another server's
    port or data.

    Raises Timeout after `seconds`. Use seconds=None (no timeout) only for a unit that sets TimeoutStartSec. With
    `notifies`, which is for Redis and Sentinel, raises NotNotified instead of waiting for a silent server.
    """
    was_stopped = operation == "start" and read_service_state(units[0])["active"] in ("inactive", "failed")
    if operation in ("start", "restart"):
        # Clear the start rate limit (five failures in ten seconds), which outlasts the cause of the failures.
        _call_systemctl("reset-failed", *units)
    watch = (lambda: require_notification(units[0])) if notifies else None
    process = _call_systemctl(operation, *units, seconds=seconds, watch=watch)
    if process.returncode == 0:
        return
    message = process.stderr.strip()
    if units:
        message += "\n" + read_journal_tail(units[0])
    if was_stopped:
        _call_systemctl("stop", *units)
    raise RuntimeError(Finding("UNIT_SYSTEMCTL_FAILED", f"systemctl {operation} {' '.join(units)} failed: {message}"))
