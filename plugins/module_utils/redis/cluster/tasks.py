"""What servers that move slots by themselves say of it: Redis since 8.4, https://redis.io/commands/cluster-migration."""

from __future__ import annotations

import time
import typing

from ansible_collections.cistern.core.plugins.module_utils.redis import connection
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.contract import OpenSlot

ENDED = ("completed", "canceled")
TIMEOUT_SECONDS = 3600
STATUS = ("CLUSTER", "MIGRATION", "STATUS", "ALL")


class Task(typing.NamedTuple):
    """Slots that a node gets from another one, or gives; `state` is "none" until it begins."""

    slots: list[int]
    source: str
    gets: bool
    state: str
    error: str

    def runs(self) -> bool:
        """Whether it goes on without us; one that failed is tried again by the server."""
        return self.gets and self.state not in ENDED


def parsed(reply) -> Task | None:
    """Return the latest task of a reply to STATUS; a node has one at a time."""
    if not reply:
        return None
    found = connection.pairs(reply[0])
    slots = redis_slots.expanded(found["slots"].split())
    return Task(slots, found["source"], found["operation"] == "import", found["state"], found["last_error"])


def latest(client) -> Task | None:
    return parsed(client.execute_command(*STATUS))


def has(client) -> bool:
    """Whether a server moves slots by itself."""
    return any(client.execute_command("COMMAND", "INFO", "cluster|migration"))


def getting(client) -> Task | None:
    """Return the task by which a node is just getting slots."""
    found = latest(client) if has(client) else None
    return found if found and found.runs() else None


def marks(client) -> list[OpenSlot]:
    """Return the mark that a node would have if somebody moved the last one of the slots that it is just getting."""
    found = getting(client)
    return [OpenSlot(slot=found.slots[-1], state="importing", node=found.source)] if found else []


def cancel(client) -> None:
    """End what a node is just getting: the slots stay where they are, with their keys."""
    if getting(client):
        client.execute_command("CLUSTER", "MIGRATION", "CANCEL", "ALL")


def check_deadline(task: Task, began: float) -> None:
    """Raise TimeoutError if the wait for a task, which started at the monotonic time `began`, has lasted too long."""
    if time.monotonic() > began + TIMEOUT_SECONDS:
        raise TimeoutError(
            f"[CLUSTER_MIGRATION_TIMEOUT] the migration of {redis_slots.shown(redis_slots.ranges(task.slots))} is "
            f"still in state {task.state} after {TIMEOUT_SECONDS} s; see CLUSTER MIGRATION STATUS ALL"
        )


def follow(client) -> bool:
    """Wait for what a node is just getting, which a run began that was killed; return whether there was something."""
    found, began = getting(client), time.monotonic()
    while found and found.runs() and found.state != "failed":
        check_deadline(found, began)
        time.sleep(0.1)
        found = latest(client)
    if found and found.state == "failed":
        cancel(client)
    return found is not None
