"""Runs in the guest: try each action in a child process, and write the names of those that succeed to a file."""

import os
import sys
from pathlib import Path

ACTIONS = {
    "write-data": "Path('/srv/redis/probe').touch()",
    "write-elsewhere": "Path('/srv/other/probe').touch()",
    "read-home": "os.listdir('/home')",
    "see-other-processes": "Path('/proc/1/status').read_text()",
    "run-shell": "os.execl('/bin/sh', 'sh', '-c', 'true')",
    "set-uid": "os.chmod('/srv/redis/probe', 0o4600)",
    "ptrace": "import ctypes; assert ctypes.CDLL(None).ptrace(0, 0, 0, 0) == 0",
    "netlink": "import socket; socket.socket(socket.AF_NETLINK, socket.SOCK_RAW)",
}


def succeeds(statement):
    if os.fork() == 0:  # The system call filter kills the caller.
        exec(statement)
        os._exit(0)
    return os.wait()[1] == 0


if __name__ == "__main__":
    Path(sys.argv[1]).write_text(" ".join(name for name, statement in ACTIONS.items() if succeeds(statement)))
