"""One step of a removal."""

import contextlib
import os
import shutil
import time

from ansible_collections.cistern.core.plugins.module_utils.host import systemd
from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server
from ansible_collections.cistern.core.plugins.module_utils.redis.removal.contract import Step, Want
from ansible_collections.cistern.core.plugins.module_utils.redis.removal.observe import connect


def apply(want: Want, step: Step) -> None:
    """Take one step. A file that is to go may be gone: a server writes no snapshot of nothing."""
    if step["do"] == "save":
        redis_server.save(connect(want))
        return
    with contextlib.suppress(FileNotFoundError):
        _apply(step)


def _apply(step: Step) -> None:
    do, what = step["do"], step["what"]
    if do in ("stop", "disable"):
        systemd.do(do, what)
    elif do == "reload units":
        systemd.do("daemon-reload")
    elif do == "set aside":
        if os.path.lexists(what) and os.path.lexists(what + ".removed"):
            os.rename(what + ".removed", f"{what}.removed-before-{time.time_ns()}")
        os.replace(what, what + ".removed")
    elif os.path.isdir(what):
        shutil.rmtree(what)
    else:
        os.unlink(what)
