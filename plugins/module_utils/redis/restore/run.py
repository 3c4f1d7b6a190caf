"""Apply the steps of a restore. If a step fails before the data is replaced, all changes are rolled back."""

from __future__ import annotations

import abc
import contextlib
import functools
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from typing import Generic, TypeVar

from ...host import activity, fs, safety
from ...host.errors import Failed, LosesData, Refused
from ...host.findings import Finding
from ...host.interruption import RunEnded, require_active_run
from ...host.programs import BackupJobRunner, SizeDrop
from ...host.quoting import format_extra_variable
from .. import write_block
from ..backups import Backup, FetchRequest
from ..client import Client
from ..info import Database
from ..login import ERRORS
from ..switchover.observe import Servers
from ..write_block import Block
from . import observe
from .file_source import FileSource
from .observe import REPLICAS, Journal, RestoreState
from .spec import RestoreSpec

LAG = "min-replicas-max-lag"
# The offset for down-after-milliseconds, larger than any real value.
DOWN_AFTER_OFFSET_MS = 1_000_000_000
COMMAND_TIMEOUT_SECONDS = 120

State = TypeVar("State")
Self = TypeVar("Self")


@dataclass(frozen=True)
class Context:
    """The services that a restore uses."""

    jobs: BackupJobRunner
    # Receives a message for each completed step.
    report: Callable[[str], None]
    # Assesses the number of keys that a backup has after point-in-time recovery.
    find_key_count_drop: Callable[[Backup, int], SizeDrop | None]


class BaseRun(abc.ABC, Generic[State, Self]):
    """What the steps of any restore act on. `Self` is the subclass."""

    def __init__(self, context: Context, spec: RestoreSpec, state: State, journal: Journal | None) -> None:
        self.context, self.jobs, self.spec, self.state = context, context.jobs, spec, state
        self.journal = journal or Journal()
        # Root's working directory.
        self.directory = f"{self.jobs.state}.restore"
        self.cleanup = contextlib.ExitStack()
        self._steps: Sequence[safety.Step[RestoreSpec, State, Self]] = ()

    def apply_steps(self, steps: Sequence[safety.Step[RestoreSpec, State, Self]]) -> None:
        """Apply all steps. On an error, raise Failed with a description of the resulting state.

        Raises LosesData, before any change, if the fetched backup shows a risk that the operator has not confirmed.
        """
        self._steps = steps
        with self.cleanup:
            for path in (self.jobs.downloads, self.directory):
                self.cleanup.callback(fs.rmtree, path, ignore_errors=True)
            try:
                may_stop = True
                for step in steps:
                    if may_stop:
                        require_active_run()
                    # Once the data is being replaced, only the remaining steps make the deployment writable again.
                    may_stop = may_stop and safety.Effect.DESTROYS_DATA not in step.hazard.effects
                    self._apply_step(step)
                    self.report(step)
            except (*ERRORS, Failed, Refused, RuntimeError, RunEnded) as error:
                if isinstance(error, LosesData) and step is steps[0]:
                    raise
                cause = Finding.from_error("RESTORE_FAILED", error)
                raise Failed(Finding(cause.code, cause.text, str(self._handle_failure()))) from error

    @abc.abstractmethod
    def _apply_step(self, step: safety.Step[RestoreSpec, State, Self]) -> None:
        """Apply a step to this object."""

    @abc.abstractmethod
    def _handle_failure(self) -> Finding:
        """Roll back if that is possible, and describe the resulting state."""

    def _explain_incomplete_restore(self, state: str, can_keep_data: bool = True) -> Finding:
        backup = self.spec.backup
        resume = self._format_command(str(backup.moment or backup.original_id))
        if self.spec.is_filtered or self.spec.source:
            resume += " with the other redis_restore_* variables of this run"
        remedies = [f"To resume the restore, run {resume}"]
        if previous := self.journal.rollback_backup:
            remedies.append(f"to abandon it and return to the previous data, run {self._format_command(previous)}")
        first = "" if can_keep_data else f"send REPLICAOF NO ONE to {self.spec.host} and "
        remedies.append(f"to abandon it and allow writes to data that may be incomplete, {first}run {self._reopening}")
        return Finding("RESTORE_INCOMPLETE", state, "; ".join(remedies))

    @property
    def _reopening(self) -> str:
        return write_block.format_reopen_command(self.spec.deployment.name)

    def _format_command(self, selector: str) -> str:
        target = format_extra_variable("cistern_target", self.spec.deployment.name)
        return f"cistern.core.redis_restore {target} {format_extra_variable('redis_restore_to', selector)}"

    def _explain_rollback(self) -> Finding:
        return Finding(
            "RESTORE_ROLLED_BACK", "Nothing was restored, all changes were rolled back, and writes are not blocked"
        )

    def report_evictions(self, evicted: int) -> None:
        if evicted:
            self.report(Finding.step("RESTORE_KEYS_EVICTED", f"Redis evicted {evicted} keys to stay within maxmemory"))

    def report(self, message: object) -> None:
        self.context.report(str(message))
        activity.show(step=None if isinstance(message, safety.Step) else message)  # A step has published itself.

    def warn(self, finding: Finding) -> None:
        """Report a problem among the steps. Only a leading code is omitted from the output, so this one is printed."""
        self.report(f"warning: {finding}")

    def refuse_unconfirmed_risks(self, spec: RestoreSpec) -> None:
        """Run the guard again, with facts that only the fetched backup shows."""
        safety.refuse_unconfirmed_risks(self._steps, spec, self.state, spec.confirm)

    def refuse_unconfirmed_key_count_drop(self, keys: int) -> None:
        """Stop a point-in-time restore whose data has too few keys, unless the operator has confirmed it."""
        if drop := self.context.find_key_count_drop(self.spec.backup, keys):
            self.refuse_unconfirmed_risks(replace(self.spec, backup=replace(self.spec.backup, shrunk=drop)))

    def save_journal(self, journal: Journal) -> None:
        observe.write_journal(self.jobs.state, journal)
        self.journal = journal

    def record_rollback_backup(self, saved: str) -> None:
        """Record that the previous data is in the backup `saved`, or that there was none. An earlier backup stays."""
        rollback_backup = self.journal.rollback_backup or saved
        self.save_journal(replace(self.journal, snapshot=self.spec.backup.original_id, rollback_backup=rollback_backup))


def describe_undo(saved: str) -> str:
    option = format_extra_variable("redis_restore_to", saved)
    return f"to undo this restore, use {option} and no other redis_restore_* variable"


class Run(BaseRun[RestoreState, "Run"]):
    """A restore into a running primary."""

    # The sender of the backup, and its key counts over all databases. The first step sets them.
    source: FileSource
    expected: Database
    # The primary's evicted_keys before it loaded the backup.
    evictions = 0
    # The request to repeat once the server is empty. `source` and `expected` are set only then.
    deferred: FetchRequest | None = None

    def __init__(self, servers: Servers, context: Context, spec: RestoreSpec, state: RestoreState) -> None:
        super().__init__(context, spec, state, state.journal)
        self.servers = servers
        self.hosts = state.select_reachable(spec.deployment.hosts)
        # An interrupted restore may already have replaced the data.
        self.is_loaded = state.journal is not None
        self.is_verified = False
        self.undo: list[Callable[[], object]] = []
        self._clients: dict[str, Client] = {}
        self._register_undo_for_interrupted_run()

    def get_client(self, endpoint: str) -> Client:
        """Return a connection with a long timeout. A server is unresponsive while it flushes a large data set."""
        if endpoint not in self._clients:
            self._clients[endpoint] = self.servers.connect(endpoint, COMMAND_TIMEOUT_SECONDS)
        return self._clients[endpoint]

    def set_min_replicas(self, value: int) -> None:
        self.servers.command(self.spec.me, "CONFIG", "SET", REPLICAS, value)

    def set_sentinel_down_after(self, endpoint: str, value: int) -> None:
        if value < DOWN_AFTER_OFFSET_MS:
            observe.wait_for_primary_role(self.servers, endpoint)
        monitor = self.spec.deployment.monitor_name
        self.servers.run_sentinel_command(endpoint, "SET", monitor, "down-after-milliseconds", value)

    def _register_undo_for_interrupted_run(self) -> None:
        """Register rollback actions for the temporary settings that an interrupted restore has left behind."""
        min_replicas = int(self.state.settings[REPLICAS])
        if write_block.identify(min_replicas) is Block.RESTORE:
            self.undo.append(functools.partial(self.set_min_replicas, write_block.remove(min_replicas)))
        for endpoint, timeout in self.state.down_after.items():
            if timeout and timeout >= DOWN_AFTER_OFFSET_MS:
                self.undo.append(
                    functools.partial(self.set_sentinel_down_after, endpoint, timeout % DOWN_AFTER_OFFSET_MS)
                )

    def _apply_step(self, step: safety.Step[RestoreSpec, RestoreState, Run]) -> None:
        step.apply(self)

    def _handle_failure(self) -> Finding:
        if self.is_verified:
            remedy = f"Run {self._reopening} to reset the temporary settings"
            return Finding(
                "RESTORE_CLEANUP_INCOMPLETE",
                "The backup was restored, but writes or failover may still be blocked",
                remedy,
            )
        if self.is_loaded:
            return self._explain_current_state()
        failures = []
        for undo in reversed(self.undo):
            try:
                undo()
            except ERRORS as error:
                failures.append(str(error))
        if failures:
            problem = f"Nothing was restored, and the rollback failed: {'; '.join(failures)}"
            return Finding(
                "RESTORE_ROLLBACK_INCOMPLETE",
                problem,
                "Writes may still be blocked. Fix the cause, then repeat the command to resume the restore, "
                f"or run {self._reopening} to abandon it",
            )
        observe.delete_journal(self.jobs.state)
        return self._explain_rollback()

    def _explain_current_state(self) -> Finding:
        host = self.spec.host
        is_primary = True
        try:
            # A signal may have interrupted a command on the existing connection.
            client = self.servers.connect(self.spec.me, COMMAND_TIMEOUT_SECONDS)
            is_primary = client.info("replication").is_primary
            if (
                not is_primary
                or write_block.identify(client.execute_command("CONFIG", "GET", REPLICAS)[1]) is Block.RESTORE
            ):
                state = f"Writes to {host} are blocked"
            else:
                state = f"Writes to {host} are no longer blocked, and its data may be incomplete"
        except ERRORS:
            state = f"{host} does not respond. Writes are blocked unless it restarts"
        if self.spec.deployment.sentinels:
            state += ". Sentinel failover is suspended"
        return self._explain_incomplete_restore(state, can_keep_data=is_primary)
