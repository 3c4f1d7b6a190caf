"""Plan and apply changes until a Redis Cluster matches the inventory."""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import dataclass

from ...host import fs
from ...host.errors import Failed
from ...host.findings import Finding
from ...host.interruption import require_active_run
from ..login import ERRORS
from . import big_keys, functions, gate, rebalance
from .observe import Nodes, predict_state_after_configuring_nodes, predict_state_after_starting_nodes
from .plan import plan_cluster_changes, refuse_unconfirmed_risks
from .run import Postponed, Run
from .slots import convert_to_ranges, expand_ranges
from .spec import ClusterOptions, NodeRef
from .state import ClusterState
from .steps import CloseSlots, ClusterStep, DetachReplica, FailOver, MoveSlots, Replicate

# A concurrent change, such as a failover, can make a step fail. The plan is then computed again.
MAX_ATTEMPTS = 8
# A slot migration keeps a marker file in this directory, and stops if the file is removed.
MARKER_DIRECTORY = "/run/cistern"


@dataclass(frozen=True)
class Progress:
    """An unfinished slot migration. See plugin_utils/common/polling.py."""

    message: str
    # The module options that continue the migration.
    follow: dict[str, int]
    notes: list[str]
    # The number of moved slots. Each new maximum restarts the timeout.
    position: list[int]


@dataclass(frozen=True)
class ClusterResult:
    """The result of the module redis_cluster, which documents it."""

    changed: bool
    steps: list[str]
    notes: list[str]
    progress: Progress | None = None


def apply_steps(steps: Sequence[ClusterStep], run: Run) -> None:
    """Apply the planned cluster changes in order. Raises Postponed if a slot migration pauses."""
    for number, step in enumerate(steps):
        if not isinstance(step, Replicate):
            run.wait_for_replicas()
        require_active_run()
        if run.marks:
            for move in select_migrations_to_mark(steps, number):
                move.mark_as_pending(run)
        step.apply(run)
    run.wait_for_replicas()


def select_migrations_to_mark(steps: Sequence[ClusterStep], number: int) -> list[MoveSlots]:
    """If step `number` starts a series of migrations, return the last remaining migration to each node."""
    if not isinstance(steps[number], MoveSlots) or (number and isinstance(steps[number - 1], MoveSlots)):
        return []
    # Skip nodes that are still replicas: they reject SETSLOT, and a failover would leave a marked slot without an
    # owner.
    replicas = {step.replica for step in steps[number:] if isinstance(step, (FailOver, DetachReplica))}
    moves = [move for move in _select_moves(steps[number:]) if not {move.source, move.target} & replicas]
    return list({move.target: move for move in moves}.values())


def _select_moves(steps: Sequence[ClusterStep]) -> list[MoveSlots]:
    return [step for step in steps if isinstance(step, MoveSlots)]


def _count_moved_slots(steps: Sequence[ClusterStep]) -> int:
    return sum(len(expand_ranges(move.slots)) for move in _select_moves(steps))


class Convergence:
    """Brings a Redis Cluster to its desired state during one module call. It stops early to report progress."""

    def __init__(self, options: ClusterOptions, check_mode: bool) -> None:
        self.options, self.spec, self.check_mode = options, options.cluster, check_mode
        self.nodes = Nodes(self.spec.members, [options.password])
        self.marker = f"{MARKER_DIRECTORY}/redis-cluster-{self.spec.name}"
        self._steps: list[str] = []
        self._notes: list[Finding | str] = []
        self._progress: Progress | None = None
        self._has_reported_moves = bool(options.total)

    @property
    def result(self) -> ClusterResult:
        """What has happened so far, also after an error."""
        return ClusterResult(bool(self._steps), self._steps, [*map(str, self._notes)], self._progress)

    def converge(self) -> None:
        """Plan and apply changes until the Redis Cluster matches the inventory.

        During a long slot migration, return early with the progress. The action plugin then calls the module again.
        """
        options = self.options
        deadline = time.monotonic() + min(options.poll, options.timeout)
        if options.total and not fs.exists(self.marker):
            self._clear_slot_migration_states()
            return
        if options.total and not options.timeout:
            raise Failed(Finding("CLUSTER_MIGRATION_TIMEOUT", "slot migration exceeded its time limit"))
        if not self.check_mode:
            fs.write_text(self.marker, "")
        state = self._apply_plans(deadline)
        if self._progress:
            return
        if not self.check_mode:
            fs.unlink(self.marker, missing_ok=True)
        if options.balance:
            self._notes += rebalance.describe_load_per_primary(state, self.nodes.hosts)

    def request_slot_migration_stop(self) -> None:
        """Ask a running slot migration to stop."""
        if fs.exists(self.marker):
            self._steps.append(
                str(Finding.step("CLUSTER_STOP_MIGRATION", f"stop the slot migration of {self.spec.name}"))
            )
            if not self.check_mode:
                fs.unlink(self.marker)

    def _apply_plans(self, deadline: float) -> ClusterState:
        """Plan and apply until no step remains or a migration pauses. Return the state that the last plan used."""
        for attempt in range(MAX_ATTEMPTS):
            state = self.nodes.query_all_nodes()
            steps = self._plan(state)
            self._report(steps)
            if not steps or self.check_mode:
                return state
            try:
                apply_steps(steps, self._create_run(state, deadline))
            except Postponed:
                self._report_progress(max(self.options.total, _count_moved_slots(steps)))
                return state
            except ERRORS as error:
                if attempt == MAX_ATTEMPTS - 1 or isinstance(error, TimeoutError):
                    raise
                time.sleep(1)
                continue
            gate.wait_until_healthy(self.nodes, self.spec.replicas, [each.endpoint for each in self.spec.leaving])
        raise Failed(
            Finding(
                "CLUSTER_NOT_CONVERGING",
                "changes are still pending after repeated attempts; check whether another run is changing the same "
                "cluster",
            )
        )

    def _plan(self, state: ClusterState) -> list[ClusterStep]:
        """Return the next steps. Raises Refused if they are impossible, or risk a loss that is not confirmed."""
        steps, hosts = plan_cluster_changes(self.spec, self._predict(state)), self.nodes.hosts
        if not steps and self.options.balance:
            weight = rebalance.measure_slot_weights(self.nodes, state, self.options.balance)
            moves = rebalance.plan_rebalance(rebalance.map_primaries_to_slots(state), weight, hosts)
            steps = functions.add_library_copy_steps(moves, state, hosts)
        if _count_moved_slots(steps):
            state = self.nodes.add_migration_details(state)
        confirmed = refuse_unconfirmed_risks(steps, self.spec, self._predict(state), self.options.confirm)
        if not self.options.total and not self._steps:
            self._notes += [Finding(risk.code, f"{risk.loss} Confirmed. {risk.alternative}") for risk in confirmed]
        return steps

    def _predict(self, state: ClusterState) -> ClusterState:
        """In check mode, return the state that the earlier tasks of a real run would have left."""
        if not self.check_mode or self.options.balance:
            return state
        if self.spec.leaving:
            # A removal changes no settings, so the running limits apply.
            return predict_state_after_starting_nodes(state)
        return predict_state_after_configuring_nodes(self.spec, state)

    def _report(self, steps: list[ClusterStep]) -> None:
        new = [str(step) for step in steps if not (isinstance(step, MoveSlots) and self._has_reported_moves)]
        # Do not report a step twice when it is planned again after an error.
        self._steps += [text for text in new if text not in self._steps]
        if _count_moved_slots(steps) and not self._has_reported_moves:
            self._notes += big_keys.find_large_keys(self.nodes, _select_moves(steps))
            self._has_reported_moves = True

    def _create_run(self, state: ClusterState, until: float) -> Run:
        ids = {endpoint: view.id for endpoint, view in state.reachable.items()}
        # An interrupted rebalance does not have to be resumed.
        return Run(self.nodes, self.spec.members, ids, until, self._notes, marks=not self.options.balance)

    def _report_progress(self, total: int) -> None:
        left = _count_moved_slots(self._plan(self.nodes.query_all_nodes()))
        message = Finding.step("CLUSTER_MIGRATION_PROGRESS", f"{max(0, total - left)} of {total} slots have moved")
        self._progress = Progress(str(message), {"total": total}, self.result.notes, position=[total - left])

    def _clear_slot_migration_states(self) -> None:
        """Clear the MIGRATING and IMPORTING state of slots after the operator stops a rebalance.

        Slots whose keys are already partly migrated keep their state.
        """
        state = self.nodes.query_all_nodes()
        partial = {
            mark.slot
            for view in state.reachable.values()
            for mark in view.open_slots
            if mark.state == "importing" and view.count_keys_in_open_slot(mark.slot)
        }
        for endpoint, view in state.reachable.items():
            slots = convert_to_ranges({mark.slot for mark in view.open_slots} - partial)
            CloseSlots(NodeRef.find(endpoint, self.nodes.hosts), None, slots).apply(self._create_run(state, 0))
        self._notes.append("stopped by redis_rebalance_stop; slots that were already migrated stay on their new nodes")
