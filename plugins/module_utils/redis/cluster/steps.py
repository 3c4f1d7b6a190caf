"""The steps that change a Redis Cluster. Slots are ranges, such as "0-5460"."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from ...host import wait
from ...host.findings import Finding
from ...host.interruption import has_run_ended
from ...host.safety import HARMLESS, Effect, Hazard, Risk, Step
from .. import saving, successor
from ..client import RedisError
from ..login import ERRORS
from . import atomic, failover, risks, tasks
from .migrate import SlotMigrator
from .observe import read_libraries
from .run import FULL_SYNC_TIMEOUT_SECONDS, GOSSIP_TIMEOUT_SECONDS, Postponed, Run
from .slots import expand_ranges, format_ranges, list_range_bounds
from .spec import ClusterSpec, NodeRef
from .state import ClusterState

ClusterStep = Step[ClusterSpec, ClusterState, Run]

# -- Creating a cluster, and adding and removing nodes


@dataclass(frozen=True)
class SetEpochs(ClusterStep):
    code, hazard = "CLUSTER_SET_EPOCHS", HARMLESS
    nodes: list[NodeRef]

    def describe(self) -> str:
        return f"assign distinct config epochs to {', '.join(map(str, self.nodes))}"

    def apply(self, run: Run) -> None:
        for epoch, node in enumerate(self.nodes, 1):
            run.nodes.command(node.endpoint, "CLUSTER", "SET-CONFIG-EPOCH", epoch)


@dataclass(frozen=True)
class AssignSlots(ClusterStep):
    code = "CLUSTER_ASSIGN_SLOTS"
    hazard = Hazard(
        Effect.DESTROYS_DATA,
        safeguard="Only slots without an owner are assigned, and a node that holds keys of a slot receives it.",
    )
    node: NodeRef
    slots: list[str]

    def describe(self) -> str:
        return f"assign {format_ranges(self.slots)} to {self.node}"

    def apply(self, run: Run) -> None:
        try:
            run.nodes.command(self.node.endpoint, "CLUSTER", "ADDSLOTSRANGE", *list_range_bounds(self.slots))
        except RedisError as error:
            if "unknown" not in str(error).lower():
                raise
            # ADDSLOTSRANGE requires Redis 7.0.
            run.nodes.command(self.node.endpoint, "CLUSTER", "ADDSLOTS", *expand_ranges(self.slots))


@dataclass(frozen=True)
class Meet(ClusterStep):
    code = "CLUSTER_MEET"
    hazard = Hazard(
        Effect.DESTROYS_DATA,
        safeguard="Planning fails if a joining node has conflicting keys or slots: members.validate_joining_nodes().",
    )
    seed: NodeRef
    nodes: list[NodeRef]

    def describe(self) -> str:
        return f"join {', '.join(map(str, self.nodes))} to the cluster through {self.seed}"

    def apply(self, run: Run) -> None:
        run.join_nodes(self.seed.endpoint, [node.endpoint for node in self.nodes])


@dataclass(frozen=True)
class ForgetNode(ClusterStep):
    """Sends CLUSTER FORGET to all members. All must get it within one minute; then gossip can add the node again."""

    code, hazard = "CLUSTER_FORGET_NODE", Hazard(Effect.DESTROYS_DATA)
    node: NodeRef
    node_id: str
    # The slots that it still owns.
    slots: list[str]

    def describe(self) -> str:
        return f"remove {self.node} ({self.node_id[:8]}) from the cluster"

    def find_risks(self, spec: ClusterSpec, state: ClusterState) -> Iterator[Risk]:
        if self.slots:
            yield Risk(
                "CLUSTER_SHARD_LOST",
                f"Node {self.node_id[:8]} ({self.node}), the primary for {format_ranges(self.slots)} of {spec.name}, "
                "is gone or has lost its nodes.conf. It has no replica. If its slots are reassigned, their keys are "
                "lost, except for keys that a running node still holds.",
                "If it has only lost its nodes.conf, keep its data files and confirm: it rejoins with its keys. "
                "Otherwise bring the node back with its data directory, or reassign the slots and run "
                f"cistern.core.redis_restore -e cistern_target={spec.name} to list the backups to restore from.",
                spec.name,
            )

    def apply(self, run: Run) -> None:
        for endpoint, name in run.ids.items():
            if endpoint == self.node.endpoint and name == self.node_id:
                continue
            try:
                run.nodes.command(endpoint, "CLUSTER", "FORGET", self.node_id)
            except ERRORS as error:
                if "Unknown node" not in str(error):
                    raise


# -- Roles


@dataclass(frozen=True)
class Replicate(ClusterStep):
    code, hazard = "CLUSTER_REPLICATE", Hazard(Effect.DESTROYS_DATA)
    replica: NodeRef
    primary: NodeRef

    def describe(self) -> str:
        return f"make {self.replica} a replica of {self.primary}"

    def find_risks(self, spec: ClusterSpec, state: ClusterState) -> Iterator[Risk]:
        view = state.nodes[self.replica.endpoint]
        if view.open_slot_keys is None:
            # The controller's observation does not count the keys of open slots, which earlier steps move.
            return
        orphaned = view.keys - sum(view.open_slot_keys.values())
        if orphaned > 0 and not view.myself.primary_id and not view.myself.slots:
            yield Risk(
                "CLUSTER_ORPHANED_KEYS",
                f"{self.replica} serves no slots and holds {orphaned} keys, which it would lose as a replica.",
                "Run cistern.core.doctor for the commands that return them to their shards, or delete them with "
                "FLUSHALL.",
            )

    def apply(self, run: Run) -> None:
        rejection: Exception = TimeoutError()
        for _elapsed in wait.poll(GOSSIP_TIMEOUT_SECONDS, 0.2):
            try:
                run.nodes.command(self.replica.endpoint, "CLUSTER", "REPLICATE", run.ids[self.primary.endpoint])
                break
            except RedisError as error:
                # Gossip about the new primary may not have arrived yet.
                if "Unknown node" not in str(error) and "only replicate a master" not in str(error):
                    raise
                rejection = error
        else:
            raise rejection
        run.syncing.append(self.replica.endpoint)


@dataclass(frozen=True)
class FailOver(ClusterStep):
    code, hazard = "CLUSTER_FAILOVER", Hazard(Effect.DESTROYS_DATA | Effect.BLOCKS_WRITES)
    replica: NodeRef
    primary: NodeRef

    def describe(self) -> str:
        return f"fail over from {self.primary} to its replica {self.replica}"

    def find_risks(self, spec: ClusterSpec, state: ClusterState) -> Iterator[Risk]:
        yield from risks.find_obstacles_to_promotion(self.replica, self.primary, state)

    def apply(self, run: Run) -> None:
        failover.promote_replica(run.nodes, self.replica.endpoint, self.primary.endpoint)


@dataclass(frozen=True)
class DetachReplica(ClusterStep):
    """Turns a replica into an empty primary that is still a member of the cluster."""

    code = "CLUSTER_DETACH_REPLICA"
    hazard = Hazard(
        Effect.DESTROYS_DATA | Effect.REDUCES_DURABILITY,
        safeguard="Only a replica is reset, and only while its primary and all other declared nodes respond.",
    )
    replica: NodeRef
    primary: NodeRef

    def describe(self) -> str:
        return f"detach the replica {self.replica} from {self.primary} and make it an empty primary"

    def find_risks(self, spec: ClusterSpec, state: ClusterState) -> Iterator[Risk]:
        return successor.find_disk_obstacle(self.replica.host, state.nodes[self.replica.endpoint].limits)

    def apply(self, run: Run) -> None:
        endpoint = self.replica.endpoint
        # The reset flushes the data, which can take a long time.
        client = run.nodes.connect(endpoint, FULL_SYNC_TIMEOUT_SECONDS)
        client.execute_command("CLUSTER", "RESET", "SOFT")
        # The data files keep the keys (clusterReset in src/cluster.c). After a restart, the node would load them, and
        # mark their slots as importing (verifyClusterConfigWithData).
        if client.info("persistence").get_int("aof_enabled", 0):
            saving.rewrite_aof(client)
        saving.save_snapshot(client)
        client.close()
        run.join_nodes(next(each for each in run.ids if each != endpoint), [endpoint])


# -- Slots


@dataclass(frozen=True)
class CopyFunctions(ClusterStep):
    code, hazard = "CLUSTER_COPY_FUNCTIONS", Hazard(Effect.DESTROYS_DATA)
    source: NodeRef
    target: NodeRef
    libraries: list[str]
    # The libraries that the target has with different code.
    conflicts: list[str]

    def describe(self) -> str:
        return f"copy the function libraries {', '.join(self.libraries)} from {self.source} to {self.target}"

    def find_risks(self, spec: ClusterSpec, state: ClusterState) -> Iterator[Risk]:
        if self.conflicts:
            yield Risk(
                "CLUSTER_FUNCTION_CONFLICT",
                f"The function libraries {', '.join(self.conflicts)} differ between the primaries. Function calls on "
                f"the slots that move from {self.source} to {self.target} would run different code.",
                "Load the same version on all primaries with FUNCTION LOAD REPLACE.",
            )

    def apply(self, run: Run) -> None:
        code = read_libraries(run.nodes.client(self.source.endpoint))
        for name in self.libraries:
            if name in code:
                run.nodes.command(self.target.endpoint, "FUNCTION", "LOAD", code[name])


@dataclass(frozen=True)
class MoveSlots(ClusterStep):
    """Migrates slots with their keys. Raises Postponed if some remain."""

    code, hazard = "CLUSTER_MIGRATE_SLOTS", Hazard(Effect.DESTROYS_DATA | Effect.BLOCKS_WRITES)
    source: NodeRef
    target: NodeRef
    slots: list[str]
    # All migrations of the plan; set by plan.refuse_unconfirmed_risks().
    planned: Sequence[MoveSlots] = field(default=(), compare=False, repr=False)

    def describe(self) -> str:
        return f"move {format_ranges(self.slots)} from {self.source} to {self.target}"

    def find_risks(self, spec: ClusterSpec, state: ClusterState) -> Iterator[Risk]:
        incoming = [
            risks.Transfer(state.get_view_of_primary(move.source.endpoint), expand_ranges(move.slots))
            for move in self.planned or [self]
            if move.target == self.target
        ]
        source = state.get_view_of_primary(self.source.endpoint)
        yield from risks.find_risk_of_other_databases(self.source.host, source)
        yield from risks.find_risk_of_exceeding_maxmemory(source, self.target, incoming, spec, state)
        if source.keys:
            clock = state.nodes[self.target.endpoint].limits.clock
            yield from successor.find_clock_obstacle(self.target.host, clock, {self.source.host: source.limits.clock})
        yield from risks.find_risks_to_clients_of_moved_slots(self.source, self.target, spec.name, state)

    def apply(self, run: Run) -> None:
        source, target = self.source.endpoint, self.target.endpoint
        run.wait_until_ready_to_migrate(source, target)
        if tasks.wait_for_slot_import(run.nodes.client(target)):
            # An earlier run's migration has just finished, so the plan is out of date.
            raise Postponed
        evicted = self._count_evictions(run)
        mover = atomic.create_slot_migrator(run.nodes, source, target, run.ids)
        slots = expand_ranges(self.slots)
        try:
            while slots:
                if time.monotonic() > run.until or has_run_ended():
                    raise Postponed
                chunk = slots[: mover.chunk]
                mover.move(chunk)
                if not evicted and self._count_evictions(run):
                    # The guard's estimate may have been too low. It must assess the remaining moves again.
                    problem = f"{self.target} reached maxmemory and started to evict keys while it received slots"
                    run.notes.append(
                        Finding(
                            "CLUSTER_KEYS_EVICTED", problem, "Raise maxmemory. Only a backup can restore evicted keys"
                        )
                    )
                    raise Postponed
                del slots[: len(chunk)]
        except RedisError:
            self._set_slot_importing_on_new_primary(run, slots[-1])
            raise
        finally:
            run.notes += mover.notes
            mover.close()

    def mark_as_pending(self, run: Run) -> None:
        """Set one slot to IMPORTING on the target. After an interruption, the next run sees it and resumes."""
        source, target = self.source.endpoint, self.target.endpoint
        run.wait_until_ready_to_migrate(source, target)
        task = tasks.find_active_slot_import(run.nodes.client(target))
        # A slot that is part of a running atomic migration cannot be marked.
        if slots := [slot for slot in expand_ranges(self.slots) if not task or slot not in task.slots]:
            run.nodes.command(target, "CLUSTER", "SETSLOT", slots[-1], "IMPORTING", run.ids[source])

    def _count_evictions(self, run: Run) -> int:
        return run.nodes.client(self.target.endpoint).info("stats").get_int("evicted_keys")

    def _set_slot_importing_on_new_primary(self, run: Run, slot: int) -> None:
        """If the node that was receiving slots has failed over, set a slot to IMPORTING on its new primary.

        The next run then resumes the migration to that primary.
        """
        if not run.marks:
            return
        # Let the failover that interrupted the migration finish.
        time.sleep(1)
        view = run.nodes.query_node_state(self.target.endpoint)
        primary_id = view.myself.primary_id if view.reachable else ""
        for endpoint in [each for each, name in run.ids.items() if name == primary_id]:
            with contextlib.suppress(*ERRORS):
                run.nodes.command(endpoint, "CLUSTER", "SETSLOT", slot, "IMPORTING", run.ids[self.source.endpoint])


@dataclass(frozen=True)
class ReturnKeys(ClusterStep):
    """Moves stray keys from a node that does not own their slots to the node that does."""

    code = "CLUSTER_RETURN_KEYS"
    hazard = Hazard(Effect.DESTROYS_DATA, safeguard="A conflicting value is saved to a file before it is deleted.")
    source: NodeRef
    target: NodeRef
    slots: list[str]

    def describe(self) -> str:
        return (
            f"move the stray keys in {format_ranges(self.slots)} from {self.source} back to the slot owner "
            f"{self.target}"
        )

    def find_risks(self, spec: ClusterSpec, state: ClusterState) -> Iterator[Risk]:
        return risks.find_risk_of_other_databases(self.source.host, state.nodes[self.source.endpoint])

    def apply(self, run: Run) -> None:
        mover = SlotMigrator(run.nodes, self.source.endpoint, self.target.endpoint, run.ids)
        try:
            for slot in expand_ranges(self.slots):
                mover.move_keys_to_slot_owner(slot)
        finally:
            run.notes += mover.notes
            mover.close()


@dataclass(frozen=True)
class CloseSlots(ClusterStep):
    code, hazard = "CLUSTER_CLOSE_SLOTS", Hazard(Effect.DESTROYS_DATA)
    node: NodeRef
    # The owner of the slots, if the node must be told about it.
    owner: NodeRef | None
    slots: list[str]

    def describe(self) -> str:
        return f"clear the migration state of {format_ranges(self.slots)} on {self.node}"

    def find_risks(self, spec: ClusterSpec, state: ClusterState) -> Iterator[Risk]:
        return risks.find_risk_of_other_databases(self.node.host, state.nodes[self.node.endpoint])

    def apply(self, run: Run) -> None:
        endpoint = self.node.endpoint
        tasks.cancel_slot_import(run.nodes.client(endpoint))
        for slot in expand_ranges(self.slots):
            if self.owner:
                # A node ignores ownership updates for an importing slot, so after a failover it sees the slot as
                # unassigned.
                run.nodes.command(endpoint, "CLUSTER", "SETSLOT", slot, "NODE", run.ids[self.owner.endpoint])
            run.nodes.command(endpoint, "CLUSTER", "SETSLOT", slot, "STABLE")
