"""The helper of lab/root serves only the descendants of its holder. Here it runs as the current user."""

import os
import runpy
import subprocess
import sys

import pytest
from instances import ROOT

SCRIPT = ROOT / "lab/root"
# Connects directly, as any process can, and prints the reply.
CLIENT = """
import json, socket, sys
with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as connection:
    connection.connect("\\0" + sys.argv[1])
    try:
        socket.send_fds(connection, [json.dumps([["touch", sys.argv[2]], "/", {}]).encode()], [0, 1, 2])
        connection.recv(8)
    except OSError:
        pass
"""


@pytest.mark.parametrize("is_descendant", [True, False])
def test_helper_serves_only_descendants_of_the_holder(tmp_path, is_descendant):
    with subprocess.Popen(["sleep", "60"]) as unrelated:
        try:
            holder = "$$" if is_descendant else str(unrelated.pid)
            prefix = runpy.run_path(str(SCRIPT))["format_address"]("").removeprefix("\0")
            commands = f'"$0" "$1" --serve {holder} && setsid --wait "$0" -c "$2" {prefix}{holder} "$3"; exit $?'
            arguments = [sys.executable, SCRIPT, CLIENT, tmp_path / "served"]
            subprocess.run(
                ["sh", "-c", commands, *arguments], env={**os.environ, "SUDO_UID": str(os.getuid())}, check=True
            )
        finally:
            unrelated.kill()
    assert (tmp_path / "served").exists() is is_descendant
