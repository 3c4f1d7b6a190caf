"""Keep a copy of the last working PostgreSQL settings file, to roll back if the server fails with the new one.

The copy is a file because the restart happens in a later module call, or in a later run.
"""

from __future__ import annotations

import dataclasses
import time

from ...host import files, fs
from .spec import ServerSpec
from .state import ServerState


def _get_backup_path(spec: ServerSpec) -> str:
    # include_dir reads only names that end in .conf.
    return f"{spec.conf.path}.previous"


def back_up_settings(spec: ServerSpec, state: ServerState) -> None:
    """Back up the PostgreSQL settings file before it is replaced, so that the change can be rolled back.

    The backup should hold settings that are known to work. An existing backup is therefore overwritten only if the
    server is running with all settings of the current file.
    """
    current, path = state.files[spec.conf.path], _get_backup_path(spec)
    is_in_effect = state.running and not any(each.pending_restart for each in state.running.settings.values())
    if current and ((is_in_effect and not state.needs_reload) or not fs.exists(path)):
        files.write_managed_file(dataclasses.replace(spec.conf, path=path, content=current.text))


def discard_settings_backup(spec: ServerSpec) -> None:
    fs.unlink(_get_backup_path(spec), missing_ok=True)


def restore_previous_settings(spec: ServerSpec, state: ServerState) -> bool:
    """Roll back the PostgreSQL configuration files. Return whether any file was restored.

    The server settings are restored from the backup that back_up_settings() made. Other files, such as pg_hba.conf, are
    restored from `state`, which was read before the change.
    """
    restored = False
    for file in spec.files:
        found = state.files[file.path]
        if file.path.startswith(f"{spec.config_dir}/") and found and found.text is not None and found.text != file.text:
            files.write_managed_file(file.with_text(found.text))
            restored = True
    if fs.exists(_get_backup_path(spec)):
        # The next run reloads the file if this one is interrupted.
        fs.set_attributes(_get_backup_path(spec), mtime=time.time())
        fs.rename(_get_backup_path(spec), spec.conf.path)
        restored = True
    return restored
