"""Read the results of the health checks of Cistern's HAProxy services. Read-only."""

from __future__ import annotations

import csv
import socket
from dataclasses import dataclass, replace

from .findings import Finding

TIMEOUT_SECONDS = 3
MAX_REPLY_BYTES = 1 << 22
# What query_servers() raises if the proxy does not respond with statistics.
ERRORS = (OSError, KeyError, csv.Error)
# Codes of check_status: an invalid response in the TLS handshake, and the timeouts after the TCP connection.
TLS_FAILED = "L6RSP"
REPLY_TIMEOUTS = ("L6TOUT", "L7TOUT")
PROBE_PASSED = "L7STS"


@dataclass(frozen=True)
class Server:
    """A server in HAProxy's statistics."""

    backend: str
    name: str
    is_up: bool
    # The last check's result as text, and as a code of the column check_status.
    last_check: str = ""
    check_status: str = ""


@dataclass(frozen=True)
class ProxiedDeployment:
    name: str
    # The names of its instances in HAProxy.
    servers: list[str]
    has_read_listener: bool = False
    has_external_primary: bool = False


def format_unit_name(service: str) -> str:
    """`service` is redis or citus, here and below."""
    return f"cistern-{service}-proxy.service"


def suggest_restart_if_frozen(finding: Finding, unit: str, error: Exception) -> Finding:
    """If a proxy's socket is open but silent, put a command into the finding's remedy, and set `is_frozen`.

    systemd considers such a unit active, so a run does not start it. A frozen worker would not react to SIGTERM.
    """
    if not isinstance(error, (socket.timeout, BlockingIOError)):
        return finding
    return replace(finding, remedy=f"The process is frozen. Run: {format_restart(unit)}", values={"is_frozen": True})


def format_restart(unit: str) -> str:
    return f"systemctl kill --signal=KILL {unit}; systemctl restart {unit}"


def format_socket_path(service: str) -> str:
    return f"/run/cistern-{service}-proxy/stats"


def describe_undeclared(service: str, cause: str) -> Finding:
    """Return the note of a run that closes the servers to the proxies. It contacts no host that declares none."""
    return Finding(
        "PROXY_UNDECLARED",
        f"{cause}, so the servers stop admitting proxies. This run does not remove {format_unit_name(service)} from "
        "the application hosts",
        f"Unless you have done so, run cistern.core.app_env and then cistern.core.{service}_proxy",
    )


def query_servers(service: str, socket_path: str = "") -> list[Server]:
    """Return the servers, each with the result of its probe (roles/proxy/templates/included/checks.j2). Raises ERRORS.

    The columns are those of "CSV format" in HAProxy's management guide.
    """
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(TIMEOUT_SECONDS)
        connection.connect(socket_path or format_socket_path(service))
        connection.sendall(b"show stat -1 4 -1\n")
        text = connection.makefile(encoding="utf-8", errors="replace").read(MAX_REPLY_BYTES)
    rows = {(row["# pxname"], row["svname"]): row for row in csv.DictReader(text.splitlines(), restval="")}
    servers = []
    for (backend, name), row in rows.items():
        if backend.endswith(f":{name}:verdict") or (f"{backend}:{name}:probe", name) in rows:
            continue
        # The prefix "* " marks a check in progress. A server is UP before its first check.
        subject, status = backend.removesuffix(f":{name}:probe"), row["check_status"].removeprefix("* ")
        if subject == backend:
            is_up = row["status"].startswith("UP") and status not in ("INI", "")
        else:
            is_up = status == PROBE_PASSED and rows.get((subject, name), {}).get("status", "UP").startswith("UP")
        check = "not elected" if subject != backend and status == PROBE_PASSED else row["last_chk"] or row["check_desc"]
        servers.append(Server(subject, name, is_up, check or "", status))
    return servers
