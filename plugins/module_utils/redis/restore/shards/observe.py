"""Inspect a Redis Cluster before a restore, and read the saved progress of any interrupted restore."""

from __future__ import annotations

from dataclasses import dataclass

from ... import runtime
from ...cluster.observe import Nodes
from ...cluster.state import ClusterState
from ..observe import Journal, read_journal
from . import users


@dataclass(frozen=True)
class ClusterRestoreState:
    cluster: ClusterState
    # Whether a restore, from any host, has blocked writes.
    is_write_blocked: bool
    # The settings of the local instance; empty if it is unreachable.
    settings: dict[str, str]
    # None unless this host has an unfinished restore.
    journal: Journal | None


def read_cluster_state_before_restore(nodes: Nodes, me: str, directory: str) -> ClusterRestoreState:
    """`me` is the local endpoint, and `directory` is where an interrupted restore has saved its progress."""
    cluster = nodes.query_all_nodes()
    return ClusterRestoreState(
        cluster,
        is_write_blocked=any(users.is_write_blocked(nodes, endpoint) for endpoint in cluster.reachable),
        settings=runtime.read_running_settings(nodes.client(me)) if me in cluster.reachable else {},
        journal=read_journal(directory),
    )
