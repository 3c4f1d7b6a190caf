"""The options and the result of the module citus_major_upgrade, and the journal of an upgrade on one node."""

from __future__ import annotations

import json
import os
from dataclasses import dataclass, field
from typing import Annotated, Literal

from ...host import fs, records, versions
from ...host.findings import Finding
from ...host.records import OPAQUE
from ..server.spec import ServerSpec
from ..spec import Node

# Only root can write here, so the journal is trusted.
JOURNAL_DIR = "/var/lib/cistern"

Phase = Literal[
    "rehearse",
    "stop_standby",
    "stop",
    "settle",
    "upgrade",
    "start",
    "verify",
    "activate",
    "follow_up",
    "analyze",
    "end",
    "roll_back",
    "roll_back_standby",
]
# stopping:  the old service may be running. No file has changed.
# closed:    the old service is masked. A rollback is possible.
# sealed:    the new version may have changed files that it shares with the old one, so the upgrade must finish.
# committed: all nodes are verified, and the new version may have admitted clients.
# active:    the new version has replaced the old one on this node.
Progress = Literal["stopping", "closed", "sealed", "committed", "active"]
Stage = Literal["", "begin", "undo", "roll_back", "verify", "activate", "follow_up"]


@dataclass(frozen=True)
class Journal:
    progress: Progress
    old_version: str
    new_version: str
    old_data_dir: str
    is_primary: bool
    uses_links: bool
    # The statements that recreate the functions that citus_prepare_pg_upgrade() has dropped.
    undo: list[str] = field(default_factory=list)
    # {part of the database: its checksum in the old version}
    checksums: dict[str, str] = field(default_factory=dict)

    @property
    def is_undo(self) -> bool:
        return versions.parse(self.old_version) > versions.parse(self.new_version)


@dataclass(frozen=True)
class BackupJobs:
    """The arguments of BackupJobRunner."""

    unit: str
    state: str


@dataclass(frozen=True)
class UpgradeSpec:
    """The options of the module citus_major_upgrade, which documents them."""

    phase: Phase
    # With the new version.
    node: ServerSpec
    citus_series: str
    nodes: list[Annotated[Node, OPAQUE]]
    # The directory of the restore's journal.
    restore_state: str
    link: bool = False
    undo: bool = False
    backup: Annotated[BackupJobs, OPAQUE] | None = None


@dataclass(frozen=True)
class UpgradeResult:
    """The result of the module citus_major_upgrade, which documents it."""

    changed: bool = False
    steps: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    problems: list[Finding] = field(default_factory=list)
    # None if the phase did not run.
    is_primary: bool | None = None


def format_journal_path(cluster: str) -> str:
    return f"{JOURNAL_DIR}/citus-upgrade-{cluster}.json"


def read_journal(path: str) -> Journal | None:
    text = fs.read_text_or_empty(path)
    return records.load(Journal, json.loads(text)) if text else None


def write_journal(path: str, journal: Journal | None) -> None:
    """Replace or remove the journal. It then survives a power failure, and so does every earlier change."""
    os.sync()
    if journal:
        fs.makedirs(os.path.dirname(path))
        fs.write_text(path, json.dumps(records.dump(journal)), 0o600, durable=True)
    else:
        fs.unlink(path, missing_ok=True)
    os.sync()
