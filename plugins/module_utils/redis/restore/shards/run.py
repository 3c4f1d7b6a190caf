"""Apply the steps of a cluster restore. If a step fails before the data is replaced, writes are allowed again."""

from __future__ import annotations

import os

from ....host.findings import Finding
from ....host.safety import Step
from ...backups import FetchResult
from ...cluster.observe import Nodes
from ...login import ERRORS
from ..observe import delete_journal
from ..run import BaseRun, Context
from ..spec import RestoreSpec
from .observe import ClusterRestoreState
from .send import Sender
from .users import WriteBlock


class ClusterRun(BaseRun[ClusterRestoreState, "ClusterRun"]):
    """A restore into a running Redis Cluster."""

    # Set by the step that blocks writes.
    sender: Sender

    def __init__(self, nodes: Nodes, context: Context, spec: RestoreSpec, state: ClusterRestoreState) -> None:
        super().__init__(context, spec, state, state.journal)
        self.nodes = nodes
        # An interrupted restore may already have replaced the data.
        self.is_replaced = bool(self.journal.snapshot)
        # The number of keys that were sent, and of those with a TTL.
        self.sent, self.expiring = 0, 0
        # {endpoint: evicted_keys before any key was sent}
        self.evictions: dict[str, int] = {}
        # The result of fetching each part.
        self.fetched: list[FetchResult] = []

    def get_shard_path(self, number: int) -> str:
        return os.path.join(self.directory, str(number))

    def get_spool_path(self, number: int) -> str:
        return f"{self.get_shard_path(number)}.keys"

    def unblock_writes(self) -> None:
        for endpoint in WriteBlock(self.nodes, self.journal.users).restore_write_permissions():
            host = self.nodes.hosts.get(endpoint, endpoint)
            problem = f"{host} is unreachable, and will reject writes until it restarts or you run {self._reopening}"
            self.warn(Finding("RESTORE_NODE_STILL_READ_ONLY", problem))
        delete_journal(self.jobs.state)

    def _apply_step(self, step: Step[RestoreSpec, ClusterRestoreState, ClusterRun]) -> None:
        step.apply(self)

    def _handle_failure(self) -> Finding:
        if self.is_replaced:
            return self._explain_incomplete_restore(
                f"Writes to {self.spec.deployment.name} are blocked, except on nodes that have restarted"
            )
        try:
            if self.journal.users:
                self.unblock_writes()
        except ERRORS as error:
            problem = f"Nothing was restored, but writes are still blocked ({error})"
            return Finding(
                "RESTORE_ROLLBACK_INCOMPLETE",
                problem,
                f"Repeat the command to resume the restore, or run {self._reopening} to abandon it",
            )
        return self._explain_rollback()
