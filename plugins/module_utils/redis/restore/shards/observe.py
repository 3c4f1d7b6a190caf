"""Inspect a Redis Cluster before a restore, and read the saved progress of any interrupted restore."""

from __future__ import annotations

from ... import runtime
from ...cluster import cluster_state
from ...cluster.observe import Nodes
from .. import observe
from . import users
from .contract import Have


def read_cluster_state_before_restore(nodes: Nodes, me: str, state: str) -> Have:
    """Return the cluster's nodes, whether writes are blocked, the local settings and any saved restore progress.

    `me` is the local endpoint, and `state` is the backup state directory.
    """
    found = nodes.query_all_nodes()
    reachable = cluster_state.select_reachable_nodes(found)
    return {
        "nodes": found["nodes"],
        "closed": any(users.is_write_blocked(nodes, endpoint) for endpoint in reachable),
        "settings": runtime.read_running_settings(nodes.client(me)) if me in reachable else {},
        # read_journal is typed for the journal of a non-cluster restore, but reads both kinds.
        "journal": observe.read_journal(state),  # type: ignore[typeddict-item]
    }
