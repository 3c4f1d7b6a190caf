"""Take the steps of a plan for a Redis Cluster. No thinking here: that is redis/cluster/plan.py."""

from __future__ import annotations

import contextlib
import ipaddress
import socket
import time
import typing

from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import atomic, failover, functions, tasks
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.contract import Member, Step
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.migrate import Mover
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.observe import ERRORS, Nodes

# Seconds. Who was forgotten is not listened to for a minute (CLUSTER FORGET); a copy of all data may take long.
KNOWN, COPIED = 90, 3600


class Run:
    """The steps on real nodes. `ids` are {endpoint: id}; `until` is when moves of slots are put off to the next run.

    `notes` gets what an operator has to know. With `marks`, the next run knows of moves that were interrupted.
    """

    def __init__(self, nodes: Nodes, members: list[Member], ids: dict[str, str], until: float, notes, marks=True):
        self.nodes, self.ids, self.until, self._notes, self._marks = nodes, dict(ids), until, notes, marks
        self._members = {each["endpoint"]: each for each in members}
        self._copying: list[str] = []

    def take(self, steps: list[Step]) -> bool:
        """Take the steps; return whether all of them were, and none was put off."""
        for number, step in enumerate(steps):
            if step["do"] != "replicate":
                self._wait_copied()
            if self._marks and step["do"] == "move" and (not number or steps[number - 1]["do"] != "move"):
                self._mark(steps[number:])
            if getattr(self, step["do"].replace(" ", "_"))(step) is False:
                return False
        self._wait_copied()
        return True

    def _mark(self, steps: list[Step]):
        """Mark the slot that each target gets last, so that a run which finds it knows of the moves that are left."""
        # a replica takes no marks, and a failover would leave a marked slot at nobody: these have theirs after it
        replicas = {step["at"] for step in steps if step["do"] in ("fail over", "detach")}
        last = {step["to"]: step for step in steps if step["do"] == "move" and not {step["at"], step["to"]} & replicas}
        for endpoint, step in last.items():
            self._wait_serving(step["at"], endpoint)
            task = tasks.getting(self.nodes.client(endpoint))
            # what it is just getting takes no mark
            slots = [slot for slot in redis_slots.expanded(step["slots"]) if not task or slot not in task.slots]
            if slots:
                self.nodes.command(endpoint, "CLUSTER", "SETSLOT", slots[-1], "IMPORTING", self.ids[step["at"]])

    # -- a cluster that is made, and members that join

    def number(self, step):
        for epoch, endpoint in enumerate(step["nodes"], 1):
            self.nodes.command(endpoint, "CLUSTER", "SET-CONFIG-EPOCH", epoch)

    def assign(self, step):
        try:
            self.nodes.command(step["at"], "CLUSTER", "ADDSLOTSRANGE", *redis_slots.bounds(step["slots"]))
        except redis_server.RedisError as error:
            if "unknown" not in str(error).lower():
                raise
            # before 7.0
            self.nodes.command(step["at"], "CLUSTER", "ADDSLOTS", *redis_slots.expanded(step["slots"]))

    def meet(self, step):
        """Make nodes known to one of the members, and wait until all of them know all."""
        # one that answers and that they have forgotten is no member any more
        members = self.nodes.view(step["at"]).get("knows", {})
        everyone = {step["at"], *step["nodes"], *(each for each, name in self.ids.items() if name in members)}
        until, again = time.monotonic() + KNOWN, 0.0
        while True:
            if time.monotonic() > again:
                again = time.monotonic() + 5
                for endpoint in step["nodes"]:
                    member = self._members[endpoint]
                    where = [_address(member["address"]), member["port"], member["bus_port"]]
                    self.nodes.command(step["at"], "CLUSTER", "MEET", *where)
            missing = self._strangers(everyone)
            if not missing:
                return
            if time.monotonic() > until:
                raise TimeoutError(
                    f"[CLUSTER_MEET_TIMEOUT] after {KNOWN} s {missing[0]} does not know {missing[1]}: is port "
                    f"{missing[2]} (cluster bus) open between them?"
                )
            time.sleep(0.1)

    def _strangers(self, endpoints):
        """Return two that do not know each other yet, and the port between them; None where all do."""
        for endpoint in endpoints:
            knows = self.nodes.view(endpoint).get("knows", {})
            for other in endpoints:
                known = knows.get(self.ids.get(other, ""))
                if known is None or "handshake" in known["flags"] or not (known["linked"] or other == endpoint):
                    hosts = self.nodes.hosts
                    return hosts[endpoint], hosts[other], self._members[other]["bus_port"]
        return None

    def detach(self, step):
        """Make a replica a primary without slots, known to the others as before."""
        # it drops its data first
        client = self.nodes.connect(step["at"], COPIED)
        client.execute_command("CLUSTER", "RESET", "SOFT")
        client.close()
        seed = next(endpoint for endpoint in self.ids if endpoint != step["at"])
        self.meet({"at": seed, "nodes": [step["at"]]})

    def replicate(self, step):
        until = time.monotonic() + KNOWN
        while True:
            try:
                self.nodes.command(step["at"], "CLUSTER", "REPLICATE", self.ids[step["of"]])
                break
            except redis_server.RedisError as error:
                # the news of who it is may be on the way
                if "Unknown node" not in str(error) and "only replicate a master" not in str(error):
                    raise
                if time.monotonic() > until:
                    raise
                time.sleep(0.2)
        self._copying.append(step["at"])

    def _wait_copied(self):
        """Wait until the new replicas have the data of their primaries."""
        began = time.monotonic()
        until = began + KNOWN
        while self._copying:
            view = self.nodes.view(self._copying[0])
            if view.get("linked") and not view.get("syncs"):
                self._copying.pop(0)
                continue
            if view.get("syncs"):
                until = min(time.monotonic() + KNOWN, began + COPIED)
            if time.monotonic() > until:
                host = self.nodes.hosts[self._copying[0]]
                raise TimeoutError(
                    f"[CLUSTER_REPLICA_LINK_DOWN] {host} has not synchronized with its primary after "
                    f"{until - began:.0f} s; see its log"
                )
            time.sleep(0.1)

    def fail_over(self, step):
        failover.take_over(self.nodes, step["at"], step["of"])

    # -- slots

    def _wait_serving(self, source, target):
        """Wait until both nodes accept writes and know the source's slots, which takes a new node a few seconds.

        A node ignores ownership updates for a slot that it imports, so a slot marked too early stays unassigned there.
        """
        until = time.monotonic() + KNOWN
        for endpoint in (source, target):
            while not _is_ready(self.nodes.view(endpoint), self.ids[source]):
                if time.monotonic() > until:
                    raise TimeoutError(
                        f"[CLUSTER_STATE_FAIL] after {KNOWN} s {self.nodes.hosts[endpoint]} holds the cluster for "
                        "failed"
                    )
                time.sleep(0.1)

    def copy_functions(self, step):
        libraries = functions.read_libraries(self.nodes.client(step["at"]))
        for name in step["libraries"]:
            if name in libraries:
                self.nodes.command(step["to"], "FUNCTION", "LOAD", libraries[name])

    def _count_evictions(self, endpoint) -> int:
        return self.nodes.client(endpoint).info("stats")["evicted_keys"]

    def move(self, step):
        self._wait_serving(step["at"], step["to"])
        if tasks.follow(self.nodes.client(step["to"])):
            # what an earlier run began is there now, and the rest is planned anew
            return False
        evicted = self._count_evictions(step["to"])
        mover = atomic.mover(self.nodes, step["at"], step["to"], self.ids)
        slots = redis_slots.expanded(step["slots"])
        try:
            while slots:
                if time.monotonic() > self.until:
                    return False
                chunk = slots[: mover.chunk]
                mover.move(chunk)
                if not evicted and self._count_evictions(step["to"]):
                    # The guard's estimate may have been too low. Return, so that it assesses the remaining moves.
                    self._notes.append(
                        f"[CLUSTER_KEYS_EVICTED] {self.nodes.hosts[step['to']]} reached maxmemory and started to evict "
                        "keys while it received slots"
                    )
                    return False
                del slots[: len(chunk)]
        except redis_server.RedisError:
            self._mark_heir(step, slots[-1])
            raise
        finally:
            self._notes += mover.notes
            mover.close()
        return True

    def _mark_heir(self, step, slot):
        """Mark a slot at who took over from the target: else, without the marks of that one, nobody gives it more."""
        if not self._marks:
            return
        # a failover that ends a move has only just begun
        time.sleep(1)
        view = self.nodes.view(step["to"])
        of = view["knows"][view["id"]]["of"] if view["answers"] else ""
        for endpoint in [each for each, name in self.ids.items() if name == of]:
            with contextlib.suppress(*ERRORS):
                self.nodes.command(endpoint, "CLUSTER", "SETSLOT", slot, "IMPORTING", self.ids[step["at"]])

    def take_back(self, step):
        """Send keys that lie at a node which does not serve their slots to the one that does."""
        mover = Mover(self.nodes, step["at"], step["to"], self.ids)
        try:
            for slot in redis_slots.expanded(step["slots"]):
                mover.strays(slot)
        finally:
            self._notes += mover.notes
            mover.close()

    def close(self, step):
        tasks.cancel(self.nodes.client(step["at"]))
        for slot in redis_slots.expanded(step["slots"]):
            if step.get("to"):
                # of a slot that it waits for a node takes no news: after a failover it is nobody's there
                self.nodes.command(step["at"], "CLUSTER", "SETSLOT", slot, "NODE", self.ids[step["to"]])
            self.nodes.command(step["at"], "CLUSTER", "SETSLOT", slot, "STABLE")

    # -- members that leave

    def forget(self, step):
        """Let every member forget one, within the minute for which each of them holds to that."""
        for endpoint in self.ids:
            if endpoint == step["at"] and self.ids[endpoint] == step["id"]:
                continue
            try:
                self.nodes.command(endpoint, "CLUSTER", "FORGET", step["id"])
            except ERRORS as error:
                if "Unknown node" not in str(error):
                    raise


def _is_ready(view, source_id: str) -> bool:
    source = view.get("knows", {}).get(source_id, {})
    # A source that has become a replica makes the move fail, which causes a new plan.
    return bool(view.get("ok") and (source.get("slots") or source.get("of")))


def _address(name: str) -> str:
    """Return the address of a name: CLUSTER MEET takes no names."""
    try:
        return str(ipaddress.ip_address(name))
    except ValueError:
        found: typing.Any = socket.getaddrinfo(name, None, type=socket.SOCK_STREAM)
        return found[0][4][0]
