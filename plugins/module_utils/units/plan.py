"""Plan the steps that bring systemd units and their files to the desired state. Does no I/O."""

from __future__ import annotations

import fnmatch
import os
import re
from collections.abc import Iterator, Sequence

from ..host import files
from ..host.steps import ClearFailure, EnableUnit, ReloadSystemd, RemoveFile, WriteFile
from .observe import UNITS, UnitsState, list_unit_names
from .spec import Unit, UnitsSpec
from .steps import (
    BackUpFile,
    CreateUsers,
    ReloadUnit,
    RemoveUnlistedFile,
    RestartUnit,
    RunCleanup,
    StartUnit,
    StopUnit,
    UnitsStep,
    WaitUntilReady,
)

USERS = "/etc/sysusers.d/"
MAX_LISTED_WRITES = 4
# The directory of one of Cistern's background jobs, or of an application under /opt.
_PROGRAM = re.compile(r"(/usr/local/lib/cistern/programs|/opt)/[^/]+")


def plan_unit_changes(spec: UnitsSpec, state: UnitsState) -> list[UnitsStep]:
    """Return the ordered steps that bring systemd units, their files and their users to the desired state."""
    obsolete = [path for path in state.removable if path not in {file.path for file in spec.files}]
    changed = [file for file in spec.files if files.list_differences(file, state.files[file.path])]
    paths = [file.path for file in changed]
    unmanaged = [path for path in paths + obsolete if path in state.backup_paths]
    # Back up all unmanaged files before writing any file, because one of those marks the first run as done.
    steps: list[UnitsStep] = [BackUpFile(path, state.backup_paths[path]) for path in unmanaged]
    cleanups = _select_cleanups(state, changed)
    steps += [StopUnit(name) for name in _select_units_to_stop(spec, state, obsolete, changed) if name not in cleanups]
    steps += map(RunCleanup, cleanups)
    kept = _find_mtimes_to_keep(spec, state, changed)
    steps += [RemoveFile(file) if file.absent else WriteFile(file, kept.get(file.path)) for file in changed]
    steps += [RemoveUnlistedFile(path) for path in obsolete if path not in unmanaged]
    if {*spec.users} - {*state.users} or any(path.startswith(USERS) for path in paths):
        steps.append(CreateUsers())
    paths += obsolete
    has_new_units = any(path.startswith((UNITS, "/run/systemd/system/")) for path in paths)
    if has_new_units or any(unit.needs_daemon_reload for unit in state.units.values()):
        steps.append(ReloadSystemd())
    steps += map(ClearFailure, state.failed_leftovers)
    # Removing a file counts as a change to its directory.
    paths = [path for path in paths if path not in kept] + [os.path.dirname(path) for path in obsolete]
    return steps + [step for unit in spec.units if not unit.absent for step in _plan_unit(unit, state, paths)]


def _find_mtimes_to_keep(spec: UnitsSpec, state: UnitsState, changed: list[files.File]) -> dict[str, float]:
    """Return {path: modification time} for the unordered files in which only the order of words changes."""

    def sort_words(text: str | None) -> list[list[str]]:
        return [sorted(line.split()) for line in (text or "").splitlines()]

    unordered = {path for unit in spec.units for path in unit.unordered_files}
    return {
        file.path: found.mtime
        for file in changed
        if file.path in unordered and (found := state.files[file.path])
        if sort_words(file.text) == sort_words(found.text)
    }


def _select_units_to_stop(
    spec: UnitsSpec, state: UnitsState, obsolete: list[str], changed: list[files.File]
) -> list[str]:
    """Return the units to stop. Timers come first, and then their removed jobs, which they can start until then."""
    names = list_unit_names(obsolete) + [unit.name for unit in spec.units if unit.absent]
    timers = [name for name in names if name.endswith(".timer") and _is_active_or_enabled(state, name)]
    removed = names + list_unit_names(file.path for file in changed if file.absent)
    jobs = [name.removesuffix(".timer") + ".service" for name in timers]
    jobs = [job for job in jobs if job in removed or re.sub(r"@.*\.", "@.", job) in removed]
    others = [name for name in names if _is_active_or_enabled(state, name)]
    return list(dict.fromkeys(timers + jobs + others + state.running_leftovers))


def _select_cleanups(state: UnitsState, changed: list[files.File]) -> list[str]:
    """Return the OnFailure units of the removed unit files if a job is running, because stopping it starts them."""
    removed = [state.files[file.path] for file in changed if file.absent and file.path.startswith(UNITS)]
    text = "\n".join(file.text or "" for file in removed if file)
    return re.findall(r"(?m)^OnFailure=([\w-]+\.service)$", text) if state.running_leftovers else []


def _is_active_or_enabled(state: UnitsState, name: str) -> bool:
    unit = state.units.get(name)
    return unit is not None and (unit.active not in ("inactive", "failed") or unit.enabled == "enabled")


def _plan_unit(unit: Unit, state: UnitsState, changed: list[str]) -> Iterator[UnitsStep]:
    """Yield the steps that start, restart, reload and enable a unit as needed."""
    found = state.units[unit.name]
    loaded = max(found.activated, state.reload_times.get(unit.name, 0))
    steps: list[UnitsStep] = []
    # Comparing mtimes also catches a run that was killed between writing a file and restarting the unit.
    if found.active not in ("active", "activating", "reloading"):
        steps = [StartUnit(unit.name)]
    elif _is_modified_since(unit.files, state, found.activated) or {*unit.files} & {*changed}:
        steps = [RestartUnit(unit.name)]
    elif (
        unit.name in state.failing_check
        or _is_modified_since(unit.reloads, state, loaded)
        or {*unit.reloads} & {*changed}
    ):
        steps = [ReloadUnit(unit.name)]
    yield from steps
    if (steps or unit.name in state.crash_looping) and unit.ready:
        yield WaitUntilReady(unit.name, unit.ready)
    # Enable last, so that a unit that cannot start is not started at every boot.
    if found.enabled != "enabled":
        yield EnableUnit(unit.name)


def _is_modified_since(patterns: list[str], state: UnitsState, since: float) -> bool:
    modified = [path for path, file in state.files.items() if file and file.mtime > since]
    return any(fnmatch.fnmatchcase(path, pattern) for path in modified for pattern in patterns)


def summarize_steps(steps: Sequence[UnitsStep]) -> list[str]:
    """Return a message for each step. A program's files share one message, and so do many files in one directory."""
    groups: dict[str, list[UnitsStep]] = {}
    for step in steps:
        if isinstance(step, WriteFile) and not step.file.absent:
            program = _PROGRAM.match(step.file.path)
            groups.setdefault(program[0] if program else os.path.dirname(step.file.path), []).append(step)
    lines = {id(step): str(step) for step in steps}
    for directory, writes in groups.items():
        if _PROGRAM.match(directory):
            summary = f"install the program in {directory}"
        elif len(writes) > MAX_LISTED_WRITES:
            summary = f"write {len(writes)} files in {directory}"
        else:
            continue
        lines |= dict.fromkeys(map(id, writes), "")
        lines[id(writes[0])] = f"[{WriteFile.code}] {summary}"
    return [line for line in lines.values() if line]
