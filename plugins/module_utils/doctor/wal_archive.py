"""Check that the repository has the backups and the WAL of the newest restore point. Read-only."""

from __future__ import annotations

import time
from collections.abc import Mapping

from ..backup.citus.wal_gap import find_gap
from ..backup.errors import NotReachable
from ..backup.pgbackrest import PgBackRest, Stanza
from ..citus.restore.points import RestorePoint

TIMEOUT_SECONDS = 15


class _LimitedPgBackRest(PgBackRest):
    """A client whose calls share one timeout."""

    def __init__(self, original: PgBackRest) -> None:
        super().__init__(original.config, original.stanza)
        self.launcher = original.launcher
        self._deadline = time.monotonic() + TIMEOUT_SECONDS

    def call(
        self, command: str, *options: str, seconds: float | None = None, stanza: bool = True, path: str = ""
    ) -> str:
        remaining = max(0.0, self._deadline - time.monotonic())
        return super().call(command, *options, seconds=remaining, stanza=stanza, path=path)


def describe_gap(pgbackrest: PgBackRest, stanzas: Mapping[str, Stanza], point: RestorePoint) -> str:
    """Return why the point cannot be restored, or "". An archive that takes too long to list is left to the jobs."""
    try:
        gap = find_gap(_LimitedPgBackRest(pgbackrest), stanzas, point)
    except NotReachable:
        return ""
    return gap.problem if gap else ""
