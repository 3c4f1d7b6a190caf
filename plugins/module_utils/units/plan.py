"""Plan the steps that bring systemd units and their files to the desired state."""

import fnmatch
import os

from ..host import files
from ..host.safety import HARMLESS
from .contract import Have, Step, Unit, Want

UNITS, USERS = "/etc/systemd/system/", "/etc/sysusers.d/"
# Suffix for backups of unmanaged files that existed before the first run.
BACKUP_SUFFIX = ".before-cistern"
MAX_LISTED_WRITES = 4
# This planner manages auxiliary services and generated files, never a Redis or PostgreSQL server or its data.
STEP_HAZARDS = dict.fromkeys(
    ("keep", "stop", "write", "remove", "users", "reload", "start", "restart", "reload unit", "wait", "enable"),
    HARMLESS,
)


def plan_unit_changes(want: Want, have: Have) -> list[Step]:
    """Return the ordered steps that bring systemd units, their files and their users to the desired state.

    Each step has its type in "do".
    """
    obsolete = [path for path in have["swept"] if path not in {file["path"] for file in want["files"]}]
    changed = [file for file in want["files"] if files.list_differences(file, have["files"][file["path"]])]
    backup_paths = have["aside"]
    unmanaged = [path for path in [file["path"] for file in changed] + obsolete if path in backup_paths]
    # Back up all unmanaged files before writing any file, because one of those marks the first run as done.
    steps: list[Step] = [{"do": "keep", "path": path, "to": backup_paths[path]} for path in unmanaged]
    steps += [{"do": "stop", "unit": name} for name in _select_units_to_stop(want, have, obsolete)]
    steps += [{"do": "write", "path": file["path"], "file": file} for file in changed]
    steps += [{"do": "remove", "path": path} for path in obsolete if path not in unmanaged]
    paths = [file["path"] for file in changed]
    if [user for user in want["users"] if user not in have["users"]] or any(path.startswith(USERS) for path in paths):
        steps.append({"do": "users"})
    paths += obsolete
    if any(path.startswith(UNITS) for path in paths) or any(unit["reload"] for unit in have["units"].values()):
        steps.append({"do": "reload"})
    # Removing a file counts as a change to its directory.
    paths += [os.path.dirname(path) for path in obsolete]
    for unit in want["units"]:
        if not unit["absent"]:
            steps += _plan_steps_for_unit(unit, have, paths)
    return steps


def _select_units_to_stop(want: Want, have: Have, obsolete):
    """Return the units to stop. Timers come first, so that they cannot start their services again."""
    names = [os.path.basename(path) for path in obsolete] + [unit["name"] for unit in want["units"] if unit["absent"]]
    timers = [name for name in names if name.endswith(".timer") and _is_active_or_enabled(have, name)]
    started = [name[: -len(".timer")] + ".service" for name in timers]
    return list(
        dict.fromkeys(timers + [name for name in names if name in started or _is_active_or_enabled(have, name)])
    )


def _is_active_or_enabled(have: Have, name):
    unit = have["units"].get(name)
    return unit is not None and (unit["active"] not in ("inactive", "failed") or unit["enabled"] == "enabled")


def _plan_steps_for_unit(unit: Unit, have: Have, paths):
    """Yield the steps that start, restart, reload and enable a unit as needed."""
    name, state, reloads = unit["name"], have["units"][unit["name"]], unit.get("reloads", [])
    steps: list[Step] = []
    # Comparing mtimes also catches a run that was killed between writing a file and restarting the unit.
    if state["active"] not in ("active", "activating"):
        steps = [{"do": "start", "unit": name}]
    elif _find_files_modified_since(unit["files"], have, state["since"]) or set(unit["files"]) & set(paths):
        steps = [{"do": "restart", "unit": name}]
    elif (
        not state["intact"]
        or _find_files_modified_since(reloads, have, max(state["since"], state.get("reloaded", 0)))
        or set(reloads) & set(paths)
    ):
        steps = [{"do": "reload unit", "unit": name}]
    yield from steps
    if (steps or state.get("ends")) and unit.get("ready"):
        yield {"do": "wait", "unit": name, "for": unit["ready"]}
    # Enable last, so that a unit that cannot start is not started at every boot.
    if state["enabled"] != "enabled":
        yield {"do": "enable", "unit": name}


def _find_files_modified_since(paths, have: Have, since):
    files = [(path, file["mtime"]) for path, file in have["files"].items() if file and file["mtime"] > since]
    return [path for path, _mtime in files if any(fnmatch.fnmatchcase(path, pattern) for pattern in paths)]


def summarize_steps(steps: list[Step]) -> list[str]:
    """Return an operator message for each step. If many files in one directory are written, they share one message."""
    directories: dict = {}
    for step in steps:
        if step["do"] == "write" and not step["file"].get("absent"):
            directories.setdefault(os.path.dirname(step["path"]), []).append(step)
    lines = []
    for step in steps:
        siblings = directories.get(os.path.dirname(step.get("path", "")), [])
        if len(siblings) <= MAX_LISTED_WRITES or step not in siblings:
            lines.append(describe_step(step))
        elif step is siblings[0]:
            lines.append(f"[FILE_WRITE] write {len(siblings)} files in {os.path.dirname(step['path'])}")
    return lines


def describe_step(step: Step) -> str:
    """Describe a planned change to a systemd unit or file for the operator."""
    messages = {
        "stop": "[UNIT_STOP] stop and disable {unit}",
        "keep": "[FILE_RENAME] rename {path} to {to}",
        "write": "[FILE_WRITE] write {path}",
        "remove": "[FILE_REMOVE] remove {path}",
        "users": "[UNIT_CREATE_USERS] create the service users",
        "reload": "[UNIT_DAEMON_RELOAD] run systemctl daemon-reload",
        "enable": "[UNIT_ENABLE] enable {unit}",
        "start": "[UNIT_START] start {unit}",
        "restart": "[UNIT_RESTART] restart {unit}",
        "reload unit": "[UNIT_RELOAD] reload {unit}",
        "wait": "[UNIT_WAIT_READY] wait until {unit} responds",
    }
    if step["do"] == "write" and step["file"].get("absent"):
        return f"[FILE_REMOVE] remove {step['path']}"
    return messages[step["do"]].format(**step)
