"""Keep a node's last working settings until the server runs with the new ones.

The copy is a file because the restart happens in a later module call, or in a later run.
"""

import contextlib
import os

from ansible_collections.cistern.core.plugins.module_utils.citus.server.contract import Have, Want
from ansible_collections.cistern.core.plugins.module_utils.citus.server.observe import config_dir
from ansible_collections.cistern.core.plugins.module_utils.host import files


def _copy_path(want: Want) -> str:
    # include_dir reads only names that end in .conf.
    return f"{want['conf']['path']}.previous"


def save(want: Want, have: Have) -> None:
    """Copy the settings file before it is replaced. Settings that were never in effect do not displace a copy."""
    current, running = have["files"][want["conf"]["path"]], have["running"]
    is_in_effect = running and not any(row["pending_restart"] for row in running["settings"].values())
    if current and ((is_in_effect and not have["unread"]) or not os.path.exists(_copy_path(want))):
        files.write({**want["conf"], "path": _copy_path(want), "content": current["text"]})


def discard(want: Want) -> None:
    with contextlib.suppress(FileNotFoundError):
        os.unlink(_copy_path(want))


def restore(want: Want, have: Have) -> bool:
    """Restore the saved settings and the other configuration files in `have`. Return whether there were any."""
    restored = False
    for file in want["files"]:
        found = have["files"][file["path"]]
        if file["path"].startswith(f"{config_dir(want)}/") and found and found["text"] != file["content"]:
            files.write({**file, "content": found["text"]})
            restored = True
    if os.path.exists(_copy_path(want)):
        os.utime(_copy_path(want))  # The next run reloads the file if this one is interrupted.
        os.replace(_copy_path(want), want["conf"]["path"])
        restored = True
    return restored
