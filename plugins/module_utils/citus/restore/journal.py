"""The durable record of a restore's progress on a node."""

import json
import os

from ansible_collections.cistern.core.plugins.module_utils.citus.restore.contract import (
    Journal,
    are_client_connections_allowed,
)
from ansible_collections.cistern.core.plugins.module_utils.host import atomic

NAME = "journal.json"
# This marker file exists while clients are blocked, so that citus.yml does not admit them.
CLOSED = "restoring"


def read_journal(state) -> Journal:
    """Return the saved progress of this node's restore, or {} if no restore was started."""
    try:
        with open(os.path.join(state, NAME), encoding="utf-8") as file:
            return json.load(file)
    except FileNotFoundError:
        return {}


def write_journal(state, journal: Journal) -> Journal:
    if not are_client_connections_allowed(journal):
        atomic.write_atomically(os.path.join(state, CLOSED), journal["point"], 0o600, durable=True)
    atomic.write_atomically(os.path.join(state, NAME), json.dumps(journal), 0o600, durable=True)
    if are_client_connections_allowed(journal):
        _remove_state_file(state, CLOSED)
    return journal


def delete_journal(state):
    for name in (NAME, CLOSED):
        _remove_state_file(state, name)


def _remove_state_file(state, name):
    if os.path.exists(os.path.join(state, name)):
        os.unlink(os.path.join(state, name))
