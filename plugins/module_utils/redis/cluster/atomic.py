"""Move slots where the servers do it themselves: the new owner copies them, keeps up, and takes all of them at once.

Neither end begins a task while it has a marked slot. But by its marks the next run knows that a target is to get more,
so that these are away only until the task has begun.
"""

from __future__ import annotations

import contextlib
import time

from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import tasks
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.contract import OpenSlot
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.migrate import Mover
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.nodes import parsed
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.observe import Nodes

# Seconds that a task is to take: each costs the source a fork, and nobody hears how far it is meanwhile.
AIM = 3
# Seconds in which it has to begin: it waits for a node that pauses writes, or still drops keys which it gave away.
PATIENCE = 60


def mover(nodes: Nodes, source: str, target: str, ids) -> Mover:
    """Return what moves slots between two primaries: by tasks of theirs where both have them."""
    by_tasks = all(tasks.has(nodes.client(each)) for each in (source, target))
    return (Importer if by_tasks else Mover)(nodes, source, target, ids)


class Importer(Mover):
    """Moves slots by tasks of the target."""

    def __init__(self, nodes: Nodes, source: str, target: str, ids):
        super().__init__(nodes, source, target, ids)
        self._hosts = nodes.hosts[source], nodes.hosts[target]

    def move(self, slots: list[int]) -> None:
        """Move slots with their keys, and choose `chunk` by how long that takes."""
        marks = _marks(self.target)
        if _marks(self.source) or any(mark["state"] != "importing" for mark in marks):
            # these are somebody else's
            super().move(slots)
            return
        half_way = self._half_way(slots)
        if half_way:
            super().move(half_way)
        left = [slot for slot in slots if slot not in half_way]
        marks = [mark for mark in marks if mark["slot"] not in half_way]
        if not left:
            return
        began = time.monotonic()
        try:
            self._import(left, marks)
        except redis_server.RedisError:
            with contextlib.suppress(redis_server.RedisError):
                self._mark(marks)
            raise
        self.chunk = max(1, int(len(left) * min(4.0, AIM / (time.monotonic() - began))))

    def _half_way(self, slots: list[int]) -> list[int]:
        """Return those of which the target has keys, which it would drop when a task begins.

        It shows them only while it waits for the slot: one that has failed over does not any more.
        """
        self._mark([OpenSlot(slot=slot, state="importing", node=self._ids["source"]) for slot in slots])
        counts = self.target.many([("CLUSTER", "COUNTKEYSINSLOT", slot) for slot in slots])
        return [slot for slot, count in zip(slots, counts) if int(count)]

    def _import(self, slots: list[int], marks: list[OpenSlot]):
        words = redis_slots.bounds(redis_slots.ranges(slots))
        closed = [("CLUSTER", "SETSLOT", slot, "STABLE") for slot in {*slots, *(mark["slot"] for mark in marks)}]
        self.target.together(*closed, ("CLUSTER", "MIGRATION", "IMPORT", *words))
        lifted = [mark for mark in marks if mark["slot"] not in slots]
        began = time.monotonic()
        until = began + PATIENCE
        while True:
            task = tasks.latest(self.target)
            if not task or task.state in ("canceled", "failed") or (task.state == "none" and time.monotonic() > until):
                tasks.cancel(self.target)
                source, target = self._hosts
                why = task.error if task and task.error else f"it did not begin within {PATIENCE} s"
                raise redis_server.RedisError(
                    f"[CLUSTER_MIGRATION_FAILED] {target} could not take "
                    f"{redis_slots.shown(redis_slots.ranges(slots))} from {source}: {why}"
                )
            if task.state != "none":
                self._mark(lifted)
                lifted = []
            if task.state == "completed":
                break
            tasks.check_deadline(task, began)
            time.sleep(0.02)
        # it begins no other one before it has heard of that
        while (task := tasks.latest(self.source)) and task.state not in (*tasks.ENDED, "failed"):
            tasks.check_deadline(task, began)
            time.sleep(0.02)

    def _mark(self, marks: list[OpenSlot]):
        if marks:
            self.target.many([("CLUSTER", "SETSLOT", mark["slot"], "IMPORTING", mark["node"]) for mark in marks])


def _marks(client) -> list[OpenSlot]:
    return parsed(client.execute_command("CLUSTER", "NODES").splitlines())[2]
