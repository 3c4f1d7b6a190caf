"""Apply the steps that remove a Redis instance or Sentinel from its host."""

import contextlib
import os
import shutil
import time

from ansible_collections.cistern.core.plugins.module_utils.host import systemd
from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server
from ansible_collections.cistern.core.plugins.module_utils.redis.removal.contract import Step, Want
from ansible_collections.cistern.core.plugins.module_utils.redis.removal.observe import connect_to_local_instance


def apply_removal_step(want: Want, step: Step) -> None:
    """Apply one step of a server's removal. Missing files are ignored: an empty server may have no snapshot."""
    if step["do"] == "save":
        redis_server.save_snapshot(connect_to_local_instance(want))
        return
    with contextlib.suppress(FileNotFoundError):
        _apply_step(step)


def _apply_step(step: Step) -> None:
    do, target = step["do"], step["what"]
    if do in ("stop", "disable"):
        systemd.run_systemctl(do, target)
    elif do == "reload units":
        systemd.run_systemctl("daemon-reload")
    elif do == "set aside":
        if os.path.lexists(target) and os.path.lexists(target + ".removed"):
            os.rename(target + ".removed", f"{target}.removed-before-{time.time_ns()}")
        os.replace(target, target + ".removed")
    elif os.path.isdir(target):
        shutil.rmtree(target)
    else:
        os.unlink(target)
