"""The durable record of a restore's progress on a node."""

from __future__ import annotations

import json
import os
import re
from dataclasses import dataclass, field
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
class Journal:
    # Empty if no restore was started. fetching: the download may be incomplete. fetched: the data is ready.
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
    version: int = VERSION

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


def validate_paths(journal: Journal, directory: str, data_dir: str) -> None:
    """Raise Refused unless a restore of `data_dir` can have recorded the journal's paths.

    The user postgres can write the journal, and root renames, deletes and hands over the directories that it names.
    """
    pattern = re.escape(data_dir.rstrip("/")) + r"\.(restore|(before|tablespaces)-\w+)"
    for path in filter(None, (journal.incoming, journal.tablespaces, journal.former)):
        if not re.fullmatch(pattern, path):
            raise Refused(
                Finding(
                    "RESTORE_JOURNAL_INVALID",
                    f"{os.path.join(directory, NAME)} names {path!r}, which is not part of a restore of {data_dir}",
                    "If citus_data_dir has changed since the last restore, delete that file",
                )
            )


def write_journal(directory: str, journal: Journal) -> None:
    if not journal.admits_clients:
        fs.write_text(os.path.join(directory, CLOSED), journal.point, 0o600, durable=True)
    fs.write_text(os.path.join(directory, NAME), json.dumps(records.dump(journal)), 0o600, durable=True)
    if journal.admits_clients:
        fs.unlink(os.path.join(directory, CLOSED), missing_ok=True)


def delete_journal(directory: str) -> None:
    for name in (NAME, CLOSED):
        fs.unlink(os.path.join(directory, name), missing_ok=True)
