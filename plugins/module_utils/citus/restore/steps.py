"""The phases of a Citus restore. The controller assesses their risks for all nodes before the first one runs."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Protocol

from ...host.quoting import format_extra_variable
from ...host.safety import HARMLESS, Effect, Hazard, Risk, Step, refuse_unconfirmed_risks
from .node import Restore
from .spec import FORMER, Disk, RestorePlan

SPARE_BYTES = 1 << 30


class SizeDrop(Protocol):
    """How much smaller a restore point is than the point named `earlier`."""

    @property
    def measure(self) -> str: ...
    @property
    def before(self) -> int: ...
    @property
    def after(self) -> int: ...
    @property
    def earlier(self) -> str: ...


@dataclass(frozen=True)
class RestoreState:
    database: str
    # By host. A host that resumes a restore is omitted.
    disks: Mapping[str, Disk]
    # By restore point.
    shrunk: Mapping[str, SizeDrop]
    # The hosts that lack their group's data, and the addresses of the registered workers that the inventory omits.
    lost: Sequence[str] = ()
    omitted: Sequence[str] = ()
    # The target of the last restore, if all nodes have finished it.
    restored: str = ""
    # Whether the request is `latest`, and the run of that restore was interrupted while it can still be undone.
    repeats_interrupted_run: bool = False
    # The target of the last restore, if the request is `latest` and selects other data from before that restore.
    superseded_by: str = ""


@dataclass(frozen=True)
class RestoreStep(Step[object, RestoreState, Restore]):
    plan: RestorePlan
    # The inventory name, for risks, and the database cluster as version/name, for descriptions.
    host: str = ""
    cluster: str = ""


class UsePreviousData(RestoreStep):
    code, hazard = "RESTORE_USE_PREVIOUS_DATA", HARMLESS

    def describe(self) -> str:
        return "use the data from before the last restore"

    def apply(self, target: Restore) -> None:
        target.fetch()


class UseFetchedData(RestoreStep):
    code, hazard = "RESTORE_USE_FETCHED_DATA", HARMLESS

    def describe(self) -> str:
        return f"reuse the data that an earlier run fetched for restore point {self.plan.point}"

    def apply(self, target: Restore) -> None:
        target.fetch()


class Fetch(RestoreStep):
    # A full disk would stop the running server.
    code, hazard = "RESTORE_FETCH", Hazard(Effect.BLOCKS_WRITES)

    def describe(self) -> str:
        return (
            f"restore backup {self.plan.label} up to restore point {self.plan.point} in a separate directory, and "
            "count its rows"
        )

    def find_risks(self, spec: object, state: RestoreState) -> Iterator[Risk]:
        disk, needed = state.disks.get(self.host), self.plan.bytes + SPARE_BYTES
        if disk and disk.is_mount:
            yield Risk(
                "RESTORE_DATA_DIR_IS_MOUNT",
                f"{disk.data_dir} on {self.host} is a mount point and cannot be renamed.",
                "Mount the volume on its parent directory",
            )
        elif disk and disk.free < needed:
            yield Risk(
                "RESTORE_NO_SPACE",
                f"{self.host} has {disk.free >> 20} MiB free next to {disk.data_dir}, but the restore needs "
                f"{needed >> 20} MiB.",
                "Free disk space first",
            )

    def apply(self, target: Restore) -> None:
        target.fetch()


class CreatePoint(RestoreStep):
    code, hazard = "RESTORE_CREATE_POINT", HARMLESS

    def describe(self) -> str:
        return "create a restore point of the current data if possible"

    def apply(self, target: Restore) -> None:
        target.create_point()


class BlockClients(RestoreStep):
    code = "RESTORE_BLOCK_CLIENTS"
    hazard = Hazard(Effect.BLOCKS_WRITES, "Clients are admitted again after success and after a rollback.")

    def describe(self) -> str:
        return f"stop the PostgreSQL cluster {self.cluster} and block clients"

    def apply(self, target: Restore) -> None:
        target.close()


class ReplaceData(RestoreStep):
    code, hazard = "RESTORE_REPLACE_DATA", Hazard(Effect.DESTROYS_DATA, "The previous data directory is kept.")

    def describe(self) -> str:
        return (
            f"switch to the {'previous' if self.plan.point == FORMER else 'restored'} data directory, keep the "
            f"current one under another name, and start the PostgreSQL cluster {self.cluster}"
        )

    def find_risks(self, spec: object, state: RestoreState) -> Iterator[Risk]:
        if self.host in state.lost:
            yield Risk(
                "RESTORE_NOT_REVERSIBLE",
                f"This restore cannot be undone, because {self.host} lacks the data of a primary. The other nodes "
                "also lose their writes since the restore point.",
                "If the data still exists, mount its volume or start the primary instead.",
                self.host,
            )
        if state.omitted:
            yield Risk(
                "RESTORE_NOT_REVERSIBLE",
                f"This restore cannot be undone, because the inventory omits the workers {', '.join(state.omitted)}.",
                "List them with citus_node_state: absent, run cistern.core.citus to drain them, and then delete them "
                "from the inventory.",
                state.database,
            )
        if self.plan.point == state.restored:
            yield Risk(
                "RESTORE_REPEATED",
                "The last restore is already undone. Repeating the undo would bring the restored data back."
                if self.plan.point == FORMER
                else f"The cluster is already restored to {self.plan.point}. After a second restore, "
                "citus_restore_to=previous no longer returns to the data from before the first one.",
                "If the last run was interrupted, finish it with cistern.core.citus.",
                state.database,
            )
        elif state.repeats_interrupted_run:
            yield Risk(
                "RESTORE_REPEATED",
                f"An interrupted run has already restored the cluster to {state.restored}, and latest now selects "
                f"{self.plan.point}. After a second restore, citus_restore_to=previous no longer returns to the data "
                "from before the first one.",
                "Finish the interrupted run with cistern.core.citus.",
                state.database,
            )
        elif state.superseded_by:
            yield Risk(
                "RESTORE_LATEST_REPLACED",
                f"latest selects {self.plan.point}, which precedes the last restore (to {state.superseded_by}), so it "
                "would bring back the data that this restore replaced.",
                "Set citus_restore_to to the name of the restore point that you need.",
            )
        drop = state.shrunk.get(self.plan.point)
        if drop and not self.plan.is_resumed:
            option = format_extra_variable("citus_restore_to", drop.earlier)
            yield Risk(
                "RESTORE_BACKUP_SHRUNK",
                f"Restore point {self.plan.point} has {drop.after} {drop.measure}, down from {drop.before} in an "
                "earlier restore point, so it may have been created after a data loss.",
                f"Restore the last point before the drop with {option} instead.",
                state.database,
            )

    def apply(self, target: Restore) -> None:
        target.replace_data()


class Verify(RestoreStep):
    code, hazard = "RESTORE_VERIFY", HARMLESS

    def describe(self) -> str:
        return "test connections between nodes, resolve prepared transactions and query all tables"

    def apply(self, target: Restore) -> None:
        target.verify()


class AllowClients(RestoreStep):
    code, hazard = "RESTORE_ALLOW_CLIENTS", HARMLESS

    def describe(self) -> str:
        return f"admit clients to {self.cluster}"

    def apply(self, target: Restore) -> None:
        target.finish()


class RollBack(RestoreStep):
    code = "RESTORE_ROLL_BACK"
    hazard = Hazard(Effect.DESTROYS_DATA, "Only restored data that no client has used is deleted.")

    def describe(self) -> str:
        return "roll back to the state before the restore"

    def apply(self, target: Restore) -> None:
        target.roll_back()


def select_step_types(plan: RestorePlan) -> dict[str, type[RestoreStep]]:
    """Return {phase: its step}, in order."""
    fetch = UsePreviousData if plan.point == FORMER else Fetch if plan.label else UseFetchedData
    return {
        "fetch": fetch,
        "point": CreatePoint,
        "close": BlockClients,
        "replace": ReplaceData,
        "verify": Verify,
        "finish": AllowClients,
    }


def refuse_unsafe_restore(plans: Mapping[str, RestorePlan], state: RestoreState, confirmed: Iterable[str]) -> None:
    """Raise LosesData if the restore of any host in `plans` is unsafe, for example for lack of disk space."""
    by_host = [[step(plan, host) for step in select_step_types(plan).values()] for host, plan in plans.items()]
    refuse_unconfirmed_risks([step for phase in zip(*by_host) for step in phase], None, state, confirmed)
