"""Apply one step of a plan for systemd units and their files."""

import subprocess
import time

from ..host import files, fs, systemd
from . import readiness
from .contract import COMMAND_TIMEOUT_SECONDS, Step


def apply_unit_step(step: Step):
    """Apply one planned change to a systemd unit or file. Raises RuntimeError with a failed command's output."""
    try:
        _apply_step(step)
    except (KeyError, subprocess.SubprocessError) as error:
        raise RuntimeError(getattr(error, "stderr", "") or str(error)) from error


def _apply_step(step: Step):
    if step["do"] == "write":
        files.write_managed_file(step["file"])
    elif step["do"] == "keep":
        fs.rename(step["path"], step["to"])
    elif step["do"] == "remove":
        fs.unlink(step["path"])
    elif step["do"] == "users":
        subprocess.run(
            ["systemd-sysusers"], check=True, capture_output=True, text=True, timeout=COMMAND_TIMEOUT_SECONDS
        )
    elif step["do"] == "reload":
        systemd.run_systemctl("daemon-reload")
    elif step["do"] == "stop":
        systemd.run_systemctl("disable", "--now", step["unit"])
    elif step["do"] == "reload unit":
        began = time.time()
        systemd.run_systemctl("reload", step["unit"])
        systemd.record_reload_time(step["unit"], began)
    elif step["do"] == "wait":
        readiness.wait_until_responding(step["unit"], step["for"])
    else:
        systemd.run_systemctl(step["do"], step["unit"])
