"""Inspect a Redis Cluster before a restore, and read the saved progress of any interrupted restore."""

from __future__ import annotations

from dataclasses import dataclass, replace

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
    writable = {endpoint for endpoint in cluster.reachable if not users.is_write_blocked(nodes, endpoint)}
    return ClusterRestoreState(
        cluster,
        is_write_blocked=len(writable) < len(cluster.reachable),
        settings=runtime.read_running_settings(nodes.client(me)) if me in cluster.reachable else {},
        journal=_drop_stale_progress(read_journal(directory), cluster, writable),
    )


def _drop_stale_progress(journal: Journal | None, cluster: ClusterState, writable: set[str]) -> Journal | None:
    """Once a primary accepts writes again, only the ACL rules of the nodes that are still blocked remain valid."""
    if journal is None or not writable:
        return journal
    if len(writable) == len(cluster.reachable):
        return None
    rules = {endpoint: each for endpoint, each in journal.users.items() if endpoint not in writable}
    if all(cluster.reachable[endpoint].myself.primary_id for endpoint in writable):
        return replace(journal, users=rules)
    return Journal(users=rules)
