"""The durable record of a restore's progress on a node."""

import json
import os
import re

from ...host import fs
from ...host.errors import Refused
from ...host.findings import Finding
from .contract import Journal, are_client_connections_allowed

NAME = "journal.json"
# This marker file exists while clients are blocked, so that citus.yml does not admit them.
CLOSED = "restoring"


def read_journal(state) -> Journal:
    """Return the saved progress of this node's restore, or {} if no restore was started."""
    try:
        with fs.open(os.path.join(state, NAME), encoding="utf-8") as file:
            return json.load(file)
    except FileNotFoundError:
        return {}


def validate_paths(journal: Journal, state: str, data_dir: str) -> None:
    """Raise Refused unless a restore of `data_dir` can have recorded the journal's paths.

    The user postgres can write the journal, and root renames, deletes and hands over the directories that it names.
    """
    pattern = re.escape(data_dir.rstrip("/")) + r"\.(restore|(before|tablespaces)-\w+)"
    for path in filter(None, (journal.get("incoming"), journal.get("tablespaces"), journal.get("former"))):
        if not re.fullmatch(pattern, str(path)):
            raise Refused(
                Finding(
                    "RESTORE_JOURNAL_INVALID",
                    f"{os.path.join(state, NAME)} names {path!r}, which is not part of a restore "
                    f"of {data_dir}. If citus_data_dir has changed since the last restore, delete that file",
                )
            )


def write_journal(state, journal: Journal) -> Journal:
    if not are_client_connections_allowed(journal):
        fs.write_text(os.path.join(state, CLOSED), journal["point"], 0o600, durable=True)
    fs.write_text(os.path.join(state, NAME), json.dumps(journal), 0o600, durable=True)
    if are_client_connections_allowed(journal):
        fs.unlink(os.path.join(state, CLOSED), missing_ok=True)
    return journal


def delete_journal(state):
    for name in (NAME, CLOSED):
        fs.unlink(os.path.join(state, name), missing_ok=True)
