"""Test that a deployment's Redis servers and Sentinels can open new connections to each other.

Existing connections would hide a wrong password or certificate.
"""

from __future__ import annotations

from collections.abc import Container, Iterable
from dataclasses import dataclass, field

from ..host import wait
from ..host.errors import Refused
from ..host.findings import Finding
from . import topology
from .connection import Client, RedisError, is_error_after_successful_login
from .topology import Node

# Seconds to retry, in case a server has just started or the network stalls.
RETRY_SECONDS = 15


@dataclass(frozen=True)
class Attempt:
    """A connection to test."""

    # Describes the client in messages, such as "a replica".
    client: str
    address: str
    port: int
    user: str
    password: str = field(repr=False)
    commands: tuple[tuple[str, ...], ...] = (("PING",),)

    def describe_failure(self, error: str) -> str:
        return f"as {self.client} to {self.address} port {self.port}: {error}"


def select_peers(members: Iterable[Node], me: str | None, hosts: Container[str]) -> list[Node]:
    """Return the other Redis instances or Sentinels that run on `hosts`. Other hosts may be down."""
    return [each for each in members if each.host in hosts and each.endpoint != me]


def verify_connections(attempts: Iterable[Attempt], timeout: float = RETRY_SECONDS) -> None:
    """Test all connections, retrying until the timeout. Raises Refused with the remaining failures."""
    for _elapsed in wait.poll(timeout, 0.5):
        attempts = failures = find_failures(attempts)
        if not failures:
            return
    details = "; ".join(attempt.describe_failure(error) for attempt, error in failures.items())
    raise Refused(
        Finding(
            "REDIS_CONNECTION_CHECK_FAILED",
            f"The change was applied, but a connection that the deployment requires fails: {details}",
        )
    )


def find_failures(attempts: Iterable[Attempt]) -> dict[Attempt, str]:
    """Test each connection once, and return the errors."""
    return {attempt: error for attempt in attempts if (error := _try_connection(attempt))}


def _try_connection(attempt: Attempt) -> str:
    """Return the error of a connection attempt, or "" on success."""
    client = Client(
        attempt.address,
        attempt.port,
        username=attempt.user or None,
        password=attempt.password or None,
        connect_seconds=topology.TIMEOUT,
        seconds=topology.TIMEOUT,
    )
    try:
        for words in attempt.commands:
            client.execute_command(*words)
    except (RedisError, OSError) as error:
        return "" if is_error_after_successful_login(error) else str(error) or type(error).__name__
    finally:
        client.close()
    return ""
