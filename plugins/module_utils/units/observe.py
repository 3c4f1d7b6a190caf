"""Observe systemd units, their files and their users."""

import itertools
import os
import pwd
import subprocess

from ..host import files, fs, systemd
from . import readiness
from .contract import COMMAND_TIMEOUT_SECONDS, Have, Want
from .plan import BACKUP_SUFFIX


def read_units_files_and_users(want: Want) -> Have:
    swept = [path for pattern in want["remove_unlisted"] for path in fs.glob(pattern) if BACKUP_SUFFIX not in path]
    names = [unit["name"] for unit in want["units"]] + [os.path.basename(path) for path in swept]
    paths = [file["path"] for file in want["files"]]
    named = [path for unit in want["units"] for path in unit["files"] + unit["reloads"]]
    paths += [path for each in named for path in (fs.glob(each) if "*" in each else [each])]
    is_ours = not want["ownership_marker"] or fs.exists(want["ownership_marker"])
    # Read swept files only on the first run, when they may be unmanaged. Cache warming files are large.
    found = files.read_file_states(list(dict.fromkeys(paths + ([] if is_ours else swept))))
    intact = {unit["name"]: _passes_integrity_check(unit) for unit in want["units"]}
    ready = {unit["name"]: unit["ready"] for unit in want["units"] if unit["ready"]}
    return {
        "files": found,
        "users": [user for user in want["users"] if _has_user(user)],
        "units": {
            name: {
                **state,
                "reloaded": systemd.read_reload_time(name),
                "intact": intact.get(name, True),
                "ends": _is_crash_looping(state, ready.get(name)),
            }
            for name, state in systemd.read_unit_states(names).items()
        },
        "swept": swept,
        "aside": {}
        if is_ours
        else {path: _choose_backup_path(path) for path, file in found.items() if _is_custom_file(path, file)},
    }


def _passes_integrity_check(unit):
    if unit["absent"] or not unit["check_command"]:
        return True
    try:
        subprocess.run(unit["check_command"], capture_output=True, check=True, timeout=COMMAND_TIMEOUT_SECONDS)
    except subprocess.SubprocessError:
        return False
    return True


def _is_crash_looping(state, address):
    return bool(state["restarts"] and address and not readiness.is_responding(address))


def _is_custom_file(path, file):
    return bool(file) and file["kind"] == "file" and not files.is_unmodified_package_conffile(path, file["text"])


def _choose_backup_path(path):
    """Return an unused backup path for a file."""
    names = itertools.chain(
        [path + BACKUP_SUFFIX], (f"{path}{BACKUP_SUFFIX}-{number}" for number in itertools.count(2))
    )
    return next(name for name in names if not fs.lexists(name))


def _has_user(user):
    try:
        return bool(pwd.getpwnam(user))
    except KeyError:
        return False
