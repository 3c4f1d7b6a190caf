"""Keep a copy of the last working PostgreSQL settings file, to roll back if the server fails with the new one.

The copy is a file because the restart happens in a later module call, or in a later run.
"""

import time

from ...host import files, fs
from .contract import Have, Want
from .observe import get_config_dir


def _get_backup_path(want: Want) -> str:
    # include_dir reads only names that end in .conf.
    return f"{want['conf']['path']}.previous"


def back_up_settings(want: Want, have: Have) -> None:
    """Back up the PostgreSQL settings file before it is replaced, so that the change can be rolled back.

    The backup should hold settings that are known to work. An existing backup is therefore overwritten only if the
    server is running with all settings of the current file.
    """
    current, running = have["files"][want["conf"]["path"]], have["running"]
    is_in_effect = running and not any(row["pending_restart"] for row in running["settings"].values())
    if current and ((is_in_effect and not have["unread"]) or not fs.exists(_get_backup_path(want))):
        files.write_managed_file({**want["conf"], "path": _get_backup_path(want), "content": current["text"]})


def discard_settings_backup(want: Want) -> None:
    fs.unlink(_get_backup_path(want), missing_ok=True)


def restore_previous_settings(want: Want, have: Have) -> bool:
    """Roll back the PostgreSQL configuration files. Return whether any file was restored.

    The server settings are restored from the backup that back_up_settings() made. Other files, such as pg_hba.conf, are
    restored from `have`, the node's state as read before the change.
    """
    restored = False
    for file in want["files"]:
        found = have["files"][file["path"]]
        if file["path"].startswith(f"{get_config_dir(want)}/") and found and found["text"] != file["content"]:
            files.write_managed_file({**file, "content": found["text"]})
            restored = True
    if fs.exists(_get_backup_path(want)):
        # The next run reloads the file if this one is interrupted.
        fs.set_attributes(_get_backup_path(want), mtime=time.time())
        fs.rename(_get_backup_path(want), want["conf"]["path"])
        restored = True
    return restored
