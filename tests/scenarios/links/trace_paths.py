"""Installed on the hosts as sitecustomize: record each path that root passes to Cistern's file layer."""

import os
import sys

TRACE = "/root/touched-paths"


def record(event, _arguments):
    if event == "open" and (caller := sys._getframe(1)).f_code.co_name == "_resolve" and "path" in caller.f_locals:
        os.write(DESCRIPTOR, os.fsencode(caller.f_locals["path"]) + b"\n")


if os.getuid() == 0 and os.path.exists(TRACE):
    DESCRIPTOR = os.open(TRACE, os.O_WRONLY | os.O_APPEND)
    sys.addaudithook(record)
