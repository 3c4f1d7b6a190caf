"""The configuration of a Citus node's backup jobs, and the requests and results of the module citus_backup."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Literal

from ...citus.spec import Node
from ...host.programs import BackupResult
from ...host.records import FilePath
from ..job import JobConfig


@dataclass(frozen=True)
class BackedUpNode(Node):
    stanza: str
    # Only with high availability.
    group: int | None = None


@dataclass(frozen=True)
class Coordinator:
    """With high availability, both values are comma-separated lists, from which libpq selects the primary."""

    address: str
    port: int | str


@dataclass(frozen=True)
class Retention:
    """The minimum numbers of backups to keep. With `differential` 0, they expire with their full backup."""

    full: int
    differential: int = 0


@dataclass(frozen=True)
class CitusJobConfig(JobConfig):
    """The content of the jobs' configuration file, which is world-readable. `deployment` is the database."""

    host: str
    stanza: str
    # Path of pgBackRest's configuration file, or "" if the node has no repository and only restores.
    config: str
    data_dir: str
    # PostgreSQL's bin directory.
    binaries: str
    port: int
    # Whether this node is the coordinator or one of its standbys.
    coordinates: bool
    coordinator: Coordinator
    nodes: list[BackedUpNode]
    # The repository's name in messages.
    shown: str
    # OnCalendar schedules, or "".
    full: str
    differential: str
    restore_point: str
    verify: str
    keep: Retention
    pause_workers: bool
    # Path of the metrics file, or "".
    metrics: str
    ha: bool = False


@dataclass(frozen=True)
class BackupSpec:
    """The options of the module citus_backup, which documents them."""

    unit: str
    state: FilePath
    operation: Literal["full", "differential", "point"]
    name: str = ""
    confirm: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class PointRequest:
    name: str = ""
    confirm: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class CitusBackupResult(BackupResult):
    """The result of an operation that runs only on a primary."""

    # The new backup or restore point.
    name: str = ""
    # Whether the job did nothing, because the node is not a running primary.
    is_skipped: bool = False
