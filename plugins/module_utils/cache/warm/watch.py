"""Warm a cache after its server restarts or becomes primary, by polling its run ID and role.

Polling detects every cause (a crash, a reboot, Sentinel, a manual switchover) without unit dependencies, and leaves
Sentinel's script hooks to the operator.
"""

from __future__ import annotations

import math
import os
import time
from collections.abc import Callable
from dataclasses import dataclass

from ...host import wait
from ...redis.connection import ErrorReply
from ..policy import Trigger
from . import checkpoint
from .job import connect_to_instance
from .spec import Job

POLL_SECONDS = 2
# The delay before a failed warming is repeated doubles between these limits, because each attempt queries the source.
FIRST_RETRY_SECONDS, LAST_RETRY_SECONDS = 10, 900


@dataclass(frozen=True)
class ServerState:
    run_id: str
    primary: bool


def detect_restart_or_failover(before: ServerState | None, now: ServerState) -> Trigger | None:
    """Compare two observations of a server, and return the event that triggers warming. Always None for a replica."""
    if not now.primary or not before:
        return None
    if not before.primary:
        return "failover"
    return "restart" if before.run_id != now.run_id else None


def watch_for_restart_or_failover(
    job: Job, directory: str, fill: Callable[[Trigger, list[str]], list[str]], stops: Callable[[], bool]
) -> None:
    """Poll the Redis server, and call `fill(trigger, families)` to warm the cache after each restart or failover.

    These events are detected by comparing the server's run ID and role with values saved on disk. The saved values are
    updated once no family is left, so a failed warming is repeated even after a reboot. `fill` returns the names of the
    families that failed, and the next attempt gets only those.
    """
    path, connection = os.path.join(directory, "seen.json"), None
    before = checkpoint.read_record(path, ServerState)
    failed, retry_at, delay = None, 0.0, FIRST_RETRY_SECONDS
    pending: list[str] = []
    for _elapsed in wait.poll(math.inf, POLL_SECONDS):
        if stops():
            return
        try:
            connection = connection or connect_to_instance(job)
            now = ServerState(connection.info("server").get_text("run_id"), connection.is_primary())
            if now != before and (now != failed or time.monotonic() >= retry_at):
                trigger = detect_restart_or_failover(before, now)
                if now != failed:
                    pending = [name for name, each in job.families.items() if each.warm and trigger in each.warm.after]
                pending = fill(trigger, pending) if trigger and pending else []
                if not pending:
                    before, failed = now, None
                    checkpoint.write_record(path, now)
                else:
                    delay = min(2 * delay, LAST_RETRY_SECONDS) if now == failed else FIRST_RETRY_SECONDS
                    failed, retry_at = now, time.monotonic() + delay
        except (OSError, ErrorReply):
            # The server is down or loading. Other services report that.
            if connection:
                connection.close()
            connection = None
