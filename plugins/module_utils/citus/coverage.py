"""Detect that a cluster's nodes, data or backup repository have been replaced since its last restore point.

This reads the files of the backup jobs instead of the repository, which may be slow or unreachable.
"""

from __future__ import annotations

import json
import os
from collections.abc import Iterable
from dataclasses import dataclass, field

from ..host import files, fs, records
from ..host.records import FilePath
from .state import Metadata

# This file is in the jobs' state directory from the restore of another cluster's data until the node's next backup.
BACKUP_DUE = "backup-due"


@dataclass(frozen=True)
class Scope:
    """What a restore point covers. The lists are sorted."""

    repository: str
    stanzas: list[str]
    # The numbers of the Citus groups. A worker that is registered again gets a new one.
    groups: list[int]


@dataclass(frozen=True)
class CoverageSpec:
    """The inventory's repository and stanzas, and the configuration and state files of the node's backup jobs."""

    repository: str
    stanzas: list[str]
    job_file: FilePath
    state_file: FilePath


@dataclass(frozen=True)
class _Stanza:
    stanza: str


@dataclass(frozen=True)
class _JobFiles:
    """The fields of the jobs' configuration and state that show what is covered."""

    shown: str = ""
    nodes: list[object] = field(default_factory=list)
    point_scope: Scope | None = None
    was_standby: bool = False
    has_gap: bool = False
    is_repository_lost: bool = False


def describe_scope(repository: str, stanzas: Iterable[str], groups: Iterable[int]) -> Scope:
    return Scope(repository, sorted({*stanzas}), sorted({*groups}))


def request_backup(state_dir: str) -> None:
    fs.write_text(os.path.join(state_dir, BACKUP_DUE), "", 0o600, durable=True)


def is_backup_due(spec: CoverageSpec, metadata: Metadata | None) -> bool:
    """Whether this primary's cluster needs a backup and a restore point once a run has applied the inventory.

    `metadata` is the node's own, or None if its server is stopped.
    """
    state = _read_job_file(spec.state_file)
    if (
        state.has_gap
        or state.is_repository_lost
        or fs.exists(os.path.join(os.path.dirname(spec.state_file), BACKUP_DUE))
    ):
        return True
    job = _read_job_file(spec.job_file)
    installed = {records.load(_Stanza, each, ignore_unknown=True).stanza for each in job.nodes}
    if (job.shown, installed) != (spec.repository, {*spec.stanzas}) or (metadata and metadata.has_never_joined):
        return True
    if not metadata or metadata.group != 0:
        return False
    # The jobs are up to date, but the run that installed them may have ended before its backup.
    if (covered := state.point_scope) is None:
        # After a failover, only the former primary has a record of the last restore point.
        return not state.was_standby
    return covered != describe_scope(spec.repository, spec.stanzas, (node.group for node in metadata.nodes))


def _read_job_file(path: str) -> _JobFiles:
    try:
        found = json.loads("\n".join(files.strip_comments(fs.read_text_or_empty(path))))
        return records.load(_JobFiles, found, ignore_unknown=True)
    except ValueError:
        return _JobFiles()
