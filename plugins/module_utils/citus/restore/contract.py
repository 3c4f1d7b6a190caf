"""Types for the restore plan of a Citus node and for the file that records the restore's progress (the journal)."""

from __future__ import annotations

import typing


class Plan(typing.TypedDict, total=False):
    """The restore plan of one Citus node. The backup fields are omitted if the node already has the restored data."""

    # Name of the restore point.
    point: str
    # The base backup, its size, and the restore point's timeline.
    label: str
    bytes: int
    timeline: int
    # This node's group, and {group: [address, port]} of all nodes after the restore.
    group: int
    addresses: dict[str, list]
    # The stanza to restore from.
    stanza: str
    # Whether the node belongs to a group with standbys.
    has_ha: bool
    # Whether this run resumes a restore that is unfinished on some node.
    is_resumed: bool
    # Whether any node already admits clients, which rules out a rollback.
    admits_clients: bool
    # The role that the application used before the restore, if known.
    role: str


class Journal(typing.TypedDict, total=False):
    """The progress of a restore on this node. Empty if none was started."""

    # One of STATES.
    state: str
    point: str
    # Directories of the restored data and of the data that it replaces.
    incoming: str
    former: str
    # Directory of the restored tablespaces.
    tablespaces: str
    # {table: row count}
    tables: dict[str, int]
    # The role that the application used before clients were blocked.
    role: str


# fetching: the download may be incomplete. fetched: the data is ready. closed: the server is stopped or accepts only
# nodes. replaced: the restored data is in place. done: clients are admitted. Clients are unaffected before `closed`.
STATES = ("fetching", "fetched", "closed", "replaced", "done")
# The point in plans and journals for citus_restore_to=previous, the data from before the last restore.
FORMER = "former"


def are_client_connections_allowed(journal: Journal) -> bool:
    """Whether applications may connect to the node: the restore has not locked them out yet, or has finished."""
    return journal.get("state") not in ("closed", "replaced")
