"""Check whether cistern-citus-disconnect.service can close the connections to a former primary."""

from __future__ import annotations

import contextlib
import socket
import subprocess

from ...host.findings import Finding, Severity

SOCKET = "cistern-citus-disconnect.socket"
REQUIREMENTS = "CAP_NET_ADMIN, iproute2 and a kernel with CONFIG_INET_DIAG_DESTROY"


def can_close_connections() -> bool:
    """Try `ss --kill` on a socket of this process. Its exit code does not show whether it has closed anything."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        command = ["ss", "--tcp", "--listening", "--kill", "src", "{}:{}".format(*listener.getsockname())]
        with contextlib.suppress(OSError, subprocess.TimeoutExpired):
            subprocess.run(command, capture_output=True, check=False, timeout=10)
        return not listener.getsockopt(socket.SOL_SOCKET, socket.SO_ACCEPTCONN)


def describe_unavailable(host: str) -> Finding:
    return Finding(
        "CITUS_DISCONNECT_UNAVAILABLE",
        f"{host} cannot close its connections to another node. If the primary of another group hangs, writes stay "
        "blocked after the failover until you power that machine off",
        f"Give {host} {REQUIREMENTS}",
        severity=Severity.WARNING,
    )
