"""Units of systemd, through systemctl."""

import os
import re
import subprocess
import time

from ansible_collections.cistern.core.plugins.module_utils.host import folders, logs
from ansible_collections.cistern.core.plugins.module_utils.host.contract import UnitOfAnyKind, UnitState

# When units have read their files anew; a reboot, after which they have anyway, takes it away.
STAMPS = "/run/cistern"
# Seconds that a machine at work takes for a reload of its units.
RELOADED = 3
QUERY_TIMEOUT_SECONDS = 120
# Database units have no timeouts of their own, and loading or saving a large data set takes minutes.
JOB_TIMEOUT_SECONDS = 3600
# One that a process runs code of, and that is there no more (proc_pid_maps(5)).
LIBRARY = re.compile(r"^\S+ ..x. .*/([^/\n]+?\.so(?:\.\d+)*)[^/\n]* \(deleted\)$", re.MULTILINE)
PROPERTIES = (
    *("LoadState", "ActiveState", "UnitFileState", "NeedDaemonReload", "MainPID", "NRestarts"),
    *("ExecMainStartTimestampMonotonic", "ActiveEnterTimestampMonotonic"),
)


class Timeout(RuntimeError):
    """systemctl did not return in time. The job continues in systemd."""


def _systemctl(*words, seconds=QUERY_TIMEOUT_SECONDS):
    try:
        return subprocess.run(["systemctl", *words], capture_output=True, text=True, check=False, timeout=seconds)
    except subprocess.TimeoutExpired as error:
        raise Timeout(
            f"[UNIT_TIMEOUT] systemctl {' '.join(words)} did not finish within {seconds} s; see `systemctl list-jobs`"
        ) from error


def observe(unit) -> UnitState:
    """Return what systemd says of a service."""
    return observe_all([unit])[unit]


def observe_all(units) -> dict[str, UnitState]:
    """Return {name: what systemd says of the service}; all of them cost one call."""
    boot = time.time() - time.clock_gettime(time.CLOCK_MONOTONIC)
    return {unit: _state(properties, boot) for unit, properties in _shown(units).items()}


def units_of_any_kind(names) -> dict[str, UnitOfAnyKind]:
    """Return {name: what systemd says of a unit of any kind}; `since` as seconds since the epoch."""
    boot = time.time() - time.clock_gettime(time.CLOCK_MONOTONIC)
    found: dict[str, UnitOfAnyKind] = {}
    for name, properties in _shown(names).items():
        state, since = _state(properties, boot), int(properties.get("ActiveEnterTimestampMonotonic") or 0)
        found[name] = {
            "load": state["load"],
            "active": state["active"],
            "enabled": state["enabled"],
            "reload": state["reload"],
            "since": boot + since / 1e6 if since else 0,
            "restarts": int(properties.get("NRestarts") or 0),
        }
    return found


def _shown(units):
    """Return {unit: {property: text}}.

    Who enables a unit makes all others ask for a reload until that has come (unit_file_state_outdated in
    src/core/unit.c). Another instance of the machine may be at it, so such an answer has to last.
    """
    until = time.monotonic() + RELOADED
    while True:
        found = _shown_now(list(dict.fromkeys(units)))
        if time.monotonic() > until or all(each.get("NeedDaemonReload") != "yes" for each in found.values()):
            return found
        time.sleep(0.2)


def _shown_now(units):
    if not units:
        return {}
    # a block for each, in this order, and a blank line between two
    blocks = _systemctl("show", *units, "--property", ",".join(PROPERTIES)).stdout.split("\n\n")
    if len(blocks) != len(units) > 1:
        return {unit: properties for each in units for unit, properties in _shown_now([each]).items()}
    lines = [[line.partition("=") for line in block.splitlines()] for block in blocks]
    return {unit: {key: text for key, _sep, text in each} for unit, each in zip(units, lines)}


def _state(properties, boot) -> UnitState:
    started = int(properties.get("ExecMainStartTimestampMonotonic") or 0)
    pid = int(properties.get("MainPID") or 0)
    return {
        "load": properties.get("LoadState", "not-found"),
        "active": properties.get("ActiveState", "inactive"),
        "enabled": properties.get("UnitFileState", ""),
        "reload": properties.get("NeedDaemonReload") == "yes",
        "pid": pid,
        "started": boot + started / 1e6 if started else 0,
        "replaced": _replaced(pid),
    }


def _replaced(pid):
    try:
        if os.readlink(f"/proc/{pid}/exe").endswith(" (deleted)"):
            return "its program"
        with open(f"/proc/{pid}/maps", encoding="utf-8", errors="replace") as file:
            library = LIBRARY.search(file.read())
    except OSError:  # it is only just being started, or has ended
        return ""
    return f"its library {library[1]}" if library else ""


def last_read(unit) -> float:
    """Return when it has last read its files anew without a start, as far as a run made it; 0 where none did."""
    path = os.path.join(STAMPS, unit)
    return os.stat(path).st_mtime if os.path.exists(path) else 0


def keep_read(unit, at):
    """Keep that it has read what was there at this time, in seconds since the epoch."""
    folders.make(STAMPS)
    path = os.path.join(STAMPS, unit)
    with open(path, "w", encoding="utf-8"):
        pass
    os.utime(path, (at, at))


def descriptors(pid):
    """Return how many files a process may have open."""
    with open(f"/proc/{pid}/limits", encoding="utf-8") as limits:
        return int(next(line.split()[4] for line in limits if line.startswith("Max open files")))


def last_words(unit):
    """Return the last lines of a unit in the journal."""
    command = ["journalctl", "--no-pager", "--output=cat", "--lines=15", f"--unit={unit}"]
    return logs.run(*command, seconds=QUERY_TIMEOUT_SECONDS).strip()


def do(verb, *units, seconds=JOB_TIMEOUT_SECONDS):
    """Run a systemctl verb; raise RuntimeError with the unit's last journal lines when it fails.

    One that does not start is stopped: it would start over and over, on what belongs to another perhaps.
    Raises Timeout after `seconds`. Pass None only for a unit that has its own TimeoutStartSec.
    """
    rested = verb == "start" and observe(units[0])["active"] in ("inactive", "failed")
    if verb in ("start", "restart"):
        # one that failed five times in ten seconds would be refused, also when its cause is gone
        _systemctl("reset-failed", *units)
    done = _systemctl(verb, *units, seconds=seconds)
    if done.returncode == 0:
        return
    message = done.stderr.strip()
    if units:
        message += "\n" + last_words(units[0])
    if rested:
        _systemctl("stop", *units)
    raise RuntimeError(f"[UNIT_SYSTEMCTL_FAILED] systemctl {verb} {' '.join(units)} failed: {message}")
