"""The durable record of a restore's progress on a node."""

from __future__ import annotations

import json
import os
import re
from dataclasses import dataclass, field, fields
from typing import Literal

from ...host import fs, records
from ...host.errors import Refused
from ...host.findings import Finding

NAME = "journal.json"
# Raise this when another release of Cistern could misread the journal.
VERSION = 1
# This marker file exists while clients are blocked, so that citus.yml does not admit them.
CLOSED = "restoring"


@dataclass(frozen=True)
class FinishedRestore:
    """The record of a restore or an undo after which this node admitted clients. Journal describes the fields."""

    id: int
    point: str
    former: str
    node_count: int
    stopped_at: int
    finished_at: int
    next_xid: int
    is_reversible: bool
    has_run_ended: bool


@dataclass(frozen=True)
class Journal:
    # Empty if none is under way. fetching: the download may be incomplete. fetched: the data is ready.
    # closed: the server is stopped or accepts only nodes. replaced: the restored data is in place. done: clients are
    # admitted. Clients are unaffected before `closed`.
    state: Literal["", "fetching", "fetched", "closed", "replaced", "done"] = ""
    point: str = ""
    # Directories of the restored data and of the data that it replaces.
    incoming: str = ""
    former: str = ""
    # Directory of the restored tablespaces.
    tablespaces: str = ""
    # {table: row count}
    tables: dict[str, int] = field(default_factory=dict)
    # The role that the application used before clients were blocked.
    role: str = ""
    # Whether the replaced data directories form a complete cluster.
    is_reversible: bool = True
    # The identity of the restore, and the number of nodes that it restores. Both are equal on all nodes.
    id: int = 0
    node_count: int = 0
    # The inode of `incoming`, which identifies that directory after it is renamed.
    inode: int = 0
    # The Unix times at which clients were blocked and admitted again, and the next transaction ID then (0 if unknown).
    stopped_at: int = 0
    finished_at: int = 0
    next_xid: int = 0
    # Whether the playbook also ran its remaining tasks.
    has_run_ended: bool = False
    # The last restore that finished before this one. A rollback keeps only this field.
    earlier: FinishedRestore | None = None
    version: int = VERSION

    @property
    def finished(self) -> FinishedRestore | None:
        """The last restore that finished on this node."""
        if self.state != "done":
            return self.earlier
        return FinishedRestore(**{each.name: getattr(self, each.name) for each in fields(FinishedRestore)})

    @property
    def admits_clients(self) -> bool:
        """Whether applications may connect to the node: the restore has not locked them out yet, or has finished."""
        return self.state not in ("closed", "replaced")


def read_journal(directory: str) -> Journal:
    """Return the saved progress of this node's restore. Raises Refused if the file is not a journal."""
    path = os.path.join(directory, NAME)
    try:
        with fs.open(path, encoding="utf-8") as file:
            content = json.load(file)
        if isinstance(content, dict) and content.get("version", VERSION) != VERSION:
            problem = f"{path} was written by a release of Cistern whose journal version is not {VERSION}"
            remedy = "Finish the restore with that release. If it has finished, delete the file"
            raise Refused(Finding("RESTORE_JOURNAL_INVALID", problem, remedy))
        return records.load(Journal, content)
    except FileNotFoundError:
        return Journal()
    except ValueError as error:
        raise Refused(Finding("RESTORE_JOURNAL_INVALID", f"{path} is not a restore journal: {error}")) from error


def is_part_of_restore(path: str, data_dir: str) -> bool:
    """Whether a restore of `data_dir` can have recorded `path`."""
    return bool(re.fullmatch(re.escape(data_dir.rstrip("/")) + r"\.(restore|(before|tablespaces)-\w+)", path))


def validate_paths(journal: Journal, directory: str, data_dir: str) -> None:
    """Raise Refused unless a restore of `data_dir` can have recorded the paths of an unfinished restore.

    The user postgres can write the journal, and root renames, deletes and hands over the directories that it names.
    A finished restore can predate another citus_data_dir. Only an undo uses one of its paths, as `incoming`.
    """
    paths = () if journal.state == "done" else (journal.incoming, journal.tablespaces, journal.former)
    for path in filter(None, paths):
        if not is_part_of_restore(path, data_dir):
            raise Refused(
                Finding(
                    "RESTORE_JOURNAL_INVALID",
                    f"{os.path.join(directory, NAME)} names {path!r}, which is not part of a restore of {data_dir}",
                    "If citus_data_dir has changed since that restore began, delete that file",
                )
            )


def write_journal(directory: str, journal: Journal) -> None:
    if not journal.admits_clients:
        fs.write_text(os.path.join(directory, CLOSED), journal.point, 0o600, durable=True)
    fs.write_text(os.path.join(directory, NAME), json.dumps(records.dump(journal)), 0o600, durable=True)
    if journal.admits_clients:
        fs.unlink(os.path.join(directory, CLOSED), missing_ok=True)


def discard_progress(directory: str, journal: Journal) -> None:
    """Forget an unfinished restore, and keep the record of the last finished one."""
    if journal.earlier:
        write_journal(directory, Journal(earlier=journal.earlier))
        return
    for name in (NAME, CLOSED):
        fs.unlink(os.path.join(directory, name), missing_ok=True)
