"""Imported by every Python process on a host: record root's module calls and the paths that reach the file layer.

While RECORDING exists, each call gets a directory there, named after its start time. The paths of other processes,
such as backup jobs, are added to the latest call.
"""

import json
import os
import shutil
import sys
import tarfile
import time
from pathlib import Path

RECORDING = Path("/root/recording")
# An archive in a recording, with the files that the operation consumes.
CONSUMED = "consumed.tar"
# Replaying these would lock the deployment or install packages.
SKIPPED_MODULES = ("deployment_lock", "apt")


def save_call(spec):
    """Save the module that is about to run, and return the call's directory."""
    basic, call = sys.modules["ansible.module_utils.basic"], RECORDING / str(time.time_ns())
    call.mkdir()
    arguments = json.loads(basic._ANSIBLE_ARGS)["ANSIBLE_MODULE_ARGS"] | {"_ansible_tmpdir": None}
    if spec.name.rpartition(".")[2] not in SKIPPED_MODULES:
        shutil.copy(spec.loader.archive, call / "payload.zip")
        (call / "call.json").write_text(json.dumps([spec.name, basic._ANSIBLE_PROFILE, arguments]))
    if spec.name == "ansible.modules.copy":
        with tarfile.open(RECORDING / CONSUMED, "a") as archive:
            for name in ("src", "dest"):
                archive.add(arguments["src"], arguments[name])
    return call


def open_trace(call):
    """A descriptor stays usable while a module has a service user's permissions."""
    return os.open(call / "paths", os.O_WRONLY | os.O_APPEND | os.O_CREAT)


def start_recording():
    trace = open_trace(max(RECORDING.glob("[0-9]*"), default=RECORDING))

    def record(event, _arguments):
        nonlocal trace
        if event not in ("open", "exec") or not (caller := sys._getframe().f_back):
            return
        if caller.f_code.co_name == "_resolve" and "path" in caller.f_locals:
            os.write(trace, os.fsencode(caller.f_locals["path"]) + b"\n")
        # Ansible starts a module with runpy.
        elif caller.f_code.co_name == "_run_code" and "ansible.module_utils.basic" in sys.modules:
            trace = open_trace(save_call(caller.f_locals["mod_spec"]))

    sys.addaudithook(record)


if not sys.flags.no_site and os.access(RECORDING, os.W_OK):
    start_recording()
