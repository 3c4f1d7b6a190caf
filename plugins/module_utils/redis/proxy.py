"""The health rules of the HAProxy on an application host, for runs and the doctor. Read-only."""

from __future__ import annotations

import csv
import socket
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ..host import wait
from ..host.findings import Finding

UNIT = "cistern-redis-proxy.service"
SOCKET = "/run/cistern-redis-proxy/stats"
TIMEOUT_SECONDS = 3
MAX_REPLY_BYTES = 1 << 22


@dataclass(frozen=True)
class ProxiedDeployment:
    name: str
    # The names of its instances in HAProxy.
    servers: list[str]
    has_read_listener: bool = False


@dataclass(frozen=True)
class ProxySpec:
    deployments: list[ProxiedDeployment]


@dataclass(frozen=True)
class Server:
    """A server in HAProxy's statistics. `backend` is DEPLOYMENT:primary:NAME, :votes:NAME or DEPLOYMENT:replicas."""

    backend: str
    name: str
    is_up: bool
    last_check: str = ""


def query_servers() -> list[Server]:
    """Raises OSError. The columns are those of "CSV format" in HAProxy's management guide."""
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(TIMEOUT_SECONDS)
        connection.connect(SOCKET)
        connection.sendall(b"show stat -1 4 -1\n")
        text = connection.makefile(encoding="utf-8", errors="replace").read(MAX_REPLY_BYTES)
    return [
        Server(row["# pxname"], row["svname"], _has_passed(row["status"], row["check_status"]), row["last_chk"] or "")
        for row in csv.DictReader(text.splitlines(), restval="")
    ]


def _has_passed(status: str, check_status: str) -> bool:
    """A server is UP before its first check. The prefix "* " marks a check in progress."""
    return status.startswith("UP") and check_status.removeprefix("* ") not in ("INI", "")


def check_proxy(spec: ProxySpec, seconds: float = 0) -> list[Finding]:
    """Return the proxy's problems, after waiting up to `seconds` for them to clear."""

    def find_problems() -> list[Finding]:
        try:
            servers = query_servers()
        except (OSError, KeyError, csv.Error) as error:
            return [Finding("REDIS_PROXY_DOWN", f"{UNIT} does not respond ({error})", f"See journalctl -u {UNIT}")]
        return [finding for each in spec.deployments for finding in evaluate_deployment(each, servers)]

    return wait.until_empty(find_problems, seconds, 0.3)


def _has_majority(backend: str, servers: Sequence[Server]) -> bool:
    votes = [each.is_up for each in servers if each.backend == backend]
    return 2 * sum(votes) > len(votes)


def evaluate_deployment(deployment: ProxiedDeployment, servers: Sequence[Server]) -> Iterator[Finding]:
    name = deployment.name
    instances = [each for each in servers if each.backend.startswith(f"{name}:primary:")]
    if {each.name for each in instances} != {*deployment.servers}:
        problem = f"the proxy's server list for {name} differs from the inventory, so it may not follow a failover"
        yield Finding("REDIS_PROXY_OUTDATED", problem, "Run cistern.core.redis_proxy").as_warning()
    elected = [each for each in instances if _has_majority(f"{name}:votes:{each.name}", servers)]
    if [each.is_up for each in elected] != [True]:
        checks = "; ".join(
            f"{each.name}: {'primary' if each.is_up and each in elected else each.last_check}" for each in instances
        )
        yield Finding(
            "REDIS_PROXY_NO_PRIMARY",
            f"the proxy refuses connections to {name}, because it finds no single primary ({checks})",
            "If HAProxy's health check fails at `login`, run cistern.core.redis, which creates the "
            "proxy's user. Otherwise check the deployment and the network with cistern.core.doctor",
        )
    elif deployment.has_read_listener and not any(each.is_up for each in servers if each.backend == f"{name}:replicas"):
        problem = f"the proxy refuses connections to the read port of {name}, because no replica is synchronized"
        yield Finding("REDIS_PROXY_NO_REPLICA", problem).as_warning()
