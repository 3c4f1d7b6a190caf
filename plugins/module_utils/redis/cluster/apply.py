"""Apply the steps that redis/cluster/plan.py has planned."""

from __future__ import annotations

import contextlib
import ipaddress
import socket
import time
import typing

from ...host.findings import Finding
from ..connection import RedisError
from . import atomic, failover, functions, tasks
from . import slots as redis_slots
from .contract import Member, Step
from .migrate import SlotMigrator
from .observe import ERRORS, Nodes

# Timeouts in seconds for gossip and for a full synchronization. CLUSTER FORGET bans a node for one minute.
GOSSIP_TIMEOUT_SECONDS, FULL_SYNC_TIMEOUT_SECONDS = 90, 3600


class Run:
    """Applies the planned steps to the nodes of a Redis Cluster.

    `ids` is {endpoint: node ID}. Migration pauses at the monotonic time `until`. Messages for the operator are appended
    to `notes`. With `marks`, one slot per target is left in the importing state, so that a later run resumes the
    migration.
    """

    def __init__(self, nodes: Nodes, members: list[Member], ids: dict[str, str], until: float, notes, marks=True):
        self.nodes, self.ids, self.until, self._notes, self._marks = nodes, dict(ids), until, notes, marks
        self._members = {each["endpoint"]: each for each in members}
        self._syncing: list[str] = []

    def apply_steps(self, steps: list[Step]) -> bool:
        """Apply the planned cluster changes in order. Return False if some steps were postponed."""
        for number, step in enumerate(steps):
            if step["do"] != "replicate":
                self._wait_for_replicas()
            if self._marks and step["do"] == "move" and (not number or steps[number - 1]["do"] != "move"):
                self._mark_pending_migrations_on_targets(steps[number:])
            if self.apply_step(step) is False:
                return False
        self._wait_for_replicas()
        return True

    def apply_step(self, step):
        """Call the method that implements this kind of step, and return its result."""
        handlers: dict = {
            "number": self.set_config_epochs,
            "assign": self.assign_slots,
            "meet": self.join_nodes_to_cluster,
            "detach": self.turn_replica_into_empty_primary,
            "replicate": self.attach_replica_to_primary,
            "fail over": self.fail_over,
            "copy functions": self.copy_functions,
            "move": self.migrate_slots,
            "take back": self.move_keys_to_slot_owner,
            "close": self.clear_slot_migration_state,
            "forget": self.forget_node,
        }
        return handlers[step["do"]](step)

    def _mark_pending_migrations_on_targets(self, steps: list[Step]):
        """Before migrating slots, set one slot to IMPORTING on each node that will receive slots.

        If the playbook is interrupted, the next run sees that slot and resumes the migration.
        """
        # Skip nodes that are still replicas: they reject SETSLOT, and a failover would leave a marked slot without an
        # owner.
        replicas = {step["at"] for step in steps if step["do"] in ("fail over", "detach")}
        last = {step["to"]: step for step in steps if step["do"] == "move" and not {step["at"], step["to"]} & replicas}
        for endpoint, step in last.items():
            self._wait_until_ready_to_migrate(step["at"], endpoint)
            task = tasks.find_active_slot_import(self.nodes.client(endpoint))
            # A slot that is part of a running atomic migration cannot be marked.
            slots = [slot for slot in redis_slots.expand_ranges(step["slots"]) if not task or slot not in task.slots]
            if slots:
                self.nodes.command(endpoint, "CLUSTER", "SETSLOT", slots[-1], "IMPORTING", self.ids[step["at"]])

    # -- Creating a cluster and adding nodes

    def set_config_epochs(self, step):
        for epoch, endpoint in enumerate(step["nodes"], 1):
            self.nodes.command(endpoint, "CLUSTER", "SET-CONFIG-EPOCH", epoch)

    def assign_slots(self, step):
        try:
            self.nodes.command(step["at"], "CLUSTER", "ADDSLOTSRANGE", *redis_slots.list_range_bounds(step["slots"]))
        except RedisError as error:
            if "unknown" not in str(error).lower():
                raise
            # ADDSLOTSRANGE requires Redis 7.0.
            self.nodes.command(step["at"], "CLUSTER", "ADDSLOTS", *redis_slots.expand_ranges(step["slots"]))

    def join_nodes_to_cluster(self, step):
        """Send CLUSTER MEET to one member, and wait until all nodes know each other."""
        # A running node that the cluster has forgotten is not a member.
        members = self.nodes.query_node_state(step["at"]).get("knows", {})
        everyone = {step["at"], *step["nodes"], *(each for each, name in self.ids.items() if name in members)}
        deadline, next_meet = time.monotonic() + GOSSIP_TIMEOUT_SECONDS, 0.0
        while True:
            if time.monotonic() > next_meet:
                next_meet = time.monotonic() + 5
                for endpoint in step["nodes"]:
                    member = self._members[endpoint]
                    arguments = [_resolve_address(member["address"]), member["port"], member["bus_port"]]
                    self.nodes.command(step["at"], "CLUSTER", "MEET", *arguments)
            missing = self._find_unconnected_node_pair(everyone)
            if not missing:
                return
            if time.monotonic() > deadline:
                raise TimeoutError(
                    Finding(
                        "CLUSTER_MEET_TIMEOUT",
                        f"{missing[0]} has not connected to {missing[1]} after "
                        f"{GOSSIP_TIMEOUT_SECONDS} s; check "
                        f"that the cluster bus port {missing[2]} is open between them",
                    )
                )
            time.sleep(0.1)

    def _find_unconnected_node_pair(self, endpoints):
        """Find two cluster nodes that are not connected yet. Return (host, other host, its bus port), or None."""
        for endpoint in endpoints:
            knows = self.nodes.query_node_state(endpoint).get("knows", {})
            for other in endpoints:
                known = knows.get(self.ids.get(other, ""))
                if known is None or "handshake" in known["flags"] or not (known["linked"] or other == endpoint):
                    hosts = self.nodes.hosts
                    return hosts[endpoint], hosts[other], self._members[other]["bus_port"]
        return None

    def turn_replica_into_empty_primary(self, step):
        """Turn a replica into an empty primary that is still a member of the cluster."""
        # The reset flushes the data, which can take a long time.
        client = self.nodes.connect(step["at"], FULL_SYNC_TIMEOUT_SECONDS)
        client.execute_command("CLUSTER", "RESET", "SOFT")
        client.close()
        seed = next(endpoint for endpoint in self.ids if endpoint != step["at"])
        self.join_nodes_to_cluster({"at": seed, "nodes": [step["at"]]})

    def attach_replica_to_primary(self, step):
        until = time.monotonic() + GOSSIP_TIMEOUT_SECONDS
        while True:
            try:
                self.nodes.command(step["at"], "CLUSTER", "REPLICATE", self.ids[step["of"]])
                break
            except RedisError as error:
                # Gossip about the new primary may not have arrived yet.
                if "Unknown node" not in str(error) and "only replicate a master" not in str(error):
                    raise
                if time.monotonic() > until:
                    raise
                time.sleep(0.2)
        self._syncing.append(step["at"])

    def _wait_for_replicas(self):
        """Wait until the new replicas have synchronized."""
        began = time.monotonic()
        until = began + GOSSIP_TIMEOUT_SECONDS
        while self._syncing:
            view = self.nodes.query_node_state(self._syncing[0])
            if view.get("linked") and not view.get("syncs"):
                self._syncing.pop(0)
                continue
            if view.get("syncs"):
                until = min(time.monotonic() + GOSSIP_TIMEOUT_SECONDS, began + FULL_SYNC_TIMEOUT_SECONDS)
            if time.monotonic() > until:
                host = self.nodes.hosts[self._syncing[0]]
                raise TimeoutError(
                    Finding(
                        "CLUSTER_REPLICA_LINK_DOWN",
                        f"{host} has not synchronized with its primary after {until - began:.0f} s; see its log",
                    )
                )
            time.sleep(0.1)

    def fail_over(self, step):
        failover.promote_replica(self.nodes, step["at"], step["of"])

    # -- Slots

    def _wait_until_ready_to_migrate(self, source, target):
        """Wait until both nodes of a slot migration accept writes and know which slots the source node owns.

        A new node needs a few seconds to learn the slot owners through gossip. It ignores gossip about IMPORTING slots,
        so the migration must not start earlier.
        """
        until = time.monotonic() + GOSSIP_TIMEOUT_SECONDS
        for endpoint in (source, target):
            while not _is_node_ready_for_slot_migration(self.nodes.query_node_state(endpoint), self.ids[source]):
                if time.monotonic() > until:
                    raise TimeoutError(
                        Finding(
                            "CLUSTER_STATE_FAIL",
                            f"{self.nodes.hosts[endpoint]} still reports cluster_state:fail or an "
                            f"incomplete slot map after {GOSSIP_TIMEOUT_SECONDS} s",
                        )
                    )
                time.sleep(0.1)

    def copy_functions(self, step):
        libraries = functions.read_libraries(self.nodes.client(step["at"]))
        for name in step["libraries"]:
            if name in libraries:
                self.nodes.command(step["to"], "FUNCTION", "LOAD", libraries[name])

    def _count_evictions(self, endpoint) -> int:
        return self.nodes.client(endpoint).info("stats")["evicted_keys"]

    def migrate_slots(self, step):
        self._wait_until_ready_to_migrate(step["at"], step["to"])
        if tasks.wait_for_slot_import(self.nodes.client(step["to"])):
            # An earlier run's migration has just finished, so the plan is out of date.
            return False
        evicted = self._count_evictions(step["to"])
        mover = atomic.create_slot_migrator(self.nodes, step["at"], step["to"], self.ids)
        slots = redis_slots.expand_ranges(step["slots"])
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
        except RedisError:
            self._set_slot_importing_on_new_primary(step, slots[-1])
            raise
        finally:
            self._notes += mover.notes
            mover.close()
        return True

    def _set_slot_importing_on_new_primary(self, step, slot):
        """If the node that was receiving slots has failed over, set a slot to IMPORTING on its new primary.

        The next run then resumes the migration to that primary.
        """
        if not self._marks:
            return
        # Let the failover that interrupted the migration finish.
        time.sleep(1)
        view = self.nodes.query_node_state(step["to"])
        of = view["knows"][view["id"]]["of"] if view["answers"] else ""
        for endpoint in [each for each, name in self.ids.items() if name == of]:
            with contextlib.suppress(*ERRORS):
                self.nodes.command(endpoint, "CLUSTER", "SETSLOT", slot, "IMPORTING", self.ids[step["at"]])

    def move_keys_to_slot_owner(self, step):
        """Move stray keys from a node that does not own their slots to the node that does."""
        mover = SlotMigrator(self.nodes, step["at"], step["to"], self.ids)
        try:
            for slot in redis_slots.expand_ranges(step["slots"]):
                mover.move_keys_to_slot_owner(slot)
        finally:
            self._notes += mover.notes
            mover.close()

    def clear_slot_migration_state(self, step):
        tasks.cancel_slot_import(self.nodes.client(step["at"]))
        for slot in redis_slots.expand_ranges(step["slots"]):
            if step.get("to"):
                # A node ignores ownership updates for an importing slot, so after a failover it sees the slot as
                # unassigned.
                self.nodes.command(step["at"], "CLUSTER", "SETSLOT", slot, "NODE", self.ids[step["to"]])
            self.nodes.command(step["at"], "CLUSTER", "SETSLOT", slot, "STABLE")

    # -- Removing nodes

    def forget_node(self, step):
        """Remove a node by sending CLUSTER FORGET to all members.

        All members must get the command within one minute. After that, gossip can add the node again.
        """
        for endpoint in self.ids:
            if endpoint == step["at"] and self.ids[endpoint] == step["id"]:
                continue
            try:
                self.nodes.command(endpoint, "CLUSTER", "FORGET", step["id"])
            except ERRORS as error:
                if "Unknown node" not in str(error):
                    raise


def _is_node_ready_for_slot_migration(view, source_id: str) -> bool:
    source = view.get("knows", {}).get(source_id, {})
    # A source that has become a replica makes the move fail, which causes a new plan.
    return bool(view.get("ok") and (source.get("slots") or source.get("of")))


def _resolve_address(name: str) -> str:
    """Resolve a host name. CLUSTER MEET accepts only IP addresses."""
    try:
        return str(ipaddress.ip_address(name))
    except ValueError:
        found: typing.Any = socket.getaddrinfo(name, None, type=socket.SOCK_STREAM)
        return found[0][4][0]
