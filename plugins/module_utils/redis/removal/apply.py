"""Apply the steps that remove a Redis instance or Sentinel from its host."""

import contextlib
import os
import time

from ...host import fs, systemd
from .. import flavors, runtime
from .contract import Step, Want
from .observe import connect_to_local_instance


def apply_removal_step(want: Want, step: Step) -> None:
    """Apply one step of a server's removal. Missing files are ignored: an empty server may have no snapshot."""
    if step["do"] == "save":
        runtime.save_snapshot(connect_to_local_instance(want))
        return
    # The server chooses the names of its data files, and must not be able to have root's files deleted.
    is_data = want["data_dir"] and os.path.dirname(step["what"]) == want["data_dir"].rstrip("/")
    is_data = is_data and not step["what"].startswith(want["conf"])
    with contextlib.suppress(FileNotFoundError), fs.as_user(flavors.USER if is_data else None):
        _apply_step(step)


def _apply_step(step: Step) -> None:
    do, target = step["do"], step["what"]
    if do in ("stop", "disable"):
        systemd.run_systemctl(do, target)
    elif do == "reload units":
        systemd.run_systemctl("daemon-reload")
    elif do == "set aside":
        if fs.lexists(target) and fs.lexists(target + ".removed"):
            fs.rename(target + ".removed", f"{target}.removed-before-{time.time_ns()}")
        fs.rename(target, target + ".removed")
    else:
        fs.rmtree(target)
