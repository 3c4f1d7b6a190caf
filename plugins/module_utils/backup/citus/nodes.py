"""Run queries and take locks on the other Citus nodes, using the connection settings that Citus itself uses."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Generic, TypeVar

from ...citus import client
from ...citus.client import Session
from ...citus.spec import split_endpoint
from ...host import records, versions, wait
from ...host.findings import Finding, Severity
from ..errors import BackupFailed
from .job import Job

T = TypeVar("T")

# The advisory lock on the coordinator that allows one backup at a time.
BACKUP_LOCK = "pg_catalog.hashtext('cistern backup')"
BACKUP_LOCK_TIMEOUT_SECONDS = 12 * 3600
# From this major version, a restore point locks the metadata of all nodes (Citus pull request 8352).
LOCKS_ALL_NODES_SINCE = 14
LOCK_SECONDS = 300


@dataclass(frozen=True)
class NodeValue(Generic[T]):
    group: int
    value: T


@contextlib.contextmanager
def connect_to_coordinator(job: Job, local: Session) -> Iterator[Session]:
    """Yield a session on the Citus coordinator. If this node is the coordinator, that is the session `local`."""
    config = job.config
    if config.coordinates:
        yield local
        return
    options = {"target_session_attrs": "primary"} if config.ha else {}
    address, port = config.coordinator.address, config.coordinator.port
    with client.connect_to_node(local, address, port, config.deployment, **options) as session:
        yield session


@contextlib.contextmanager
def hold_cluster_backup_lock(job: Job) -> Iterator[Finding | None]:
    """Hold the advisory lock on the coordinator that lets only one node run a backup at a time.

    Yield None once the lock is held. If the coordinator is unreachable, continue without the lock and yield a warning.
    """
    with contextlib.ExitStack() as stack:
        local, warning = stack.enter_context(job.database()), None
        try:
            _acquire_backup_lock(stack.enter_context(connect_to_coordinator(job, local)))
        except client.Error as error:
            # Back up the node even if the rest of the cluster is down.
            problem = f"cannot reach the coordinator: {client.format_error(error)}"
            warning = Finding("BACKUP_COORDINATOR_UNREACHABLE", problem, severity=Severity.WARNING)
        yield warning


def _acquire_backup_lock(coordinator: Session) -> None:
    query = f"SELECT pg_catalog.pg_try_advisory_lock({BACKUP_LOCK})"
    if not wait.until(lambda: coordinator.fetch_value(bool, query), BACKUP_LOCK_TIMEOUT_SECONDS, 2):
        raise BackupFailed(
            Finding(
                "BACKUP_CLUSTER_LOCK_TIMEOUT",
                "timed out waiting for the backup of another node",
                "Run `systemctl status 'cistern-citus-backup-*'` on the other nodes, and retry when that "
                "backup has finished",
            )
        )


def query_all_nodes(session: Session, value_type: type[T], query: str) -> dict[str, NodeValue[T]]:
    """Run a query that returns one JSON value on every node. Return the results by endpoint."""
    replies = client.query_all_nodes(session, query)
    for reply in replies:
        if not reply.success:
            problem = f"cannot query the Citus node {reply.address} port {reply.port}: {' '.join(reply.result.split())}"
            raise BackupFailed(Finding("BACKUP_NODE_UNREACHABLE", problem, "Run cistern.core.doctor to find the cause"))
    return {
        reply.endpoint: NodeValue(reply.group, records.load(value_type, json.loads(reply.result))) for reply in replies
    }


@contextlib.contextmanager
def pause_worker_commits(session: Session, database: str) -> Iterator[None]:
    """While a restore point is created, block the commit of distributed transactions that started on a worker.

    Before Citus 14.0, a restore point locks only the coordinator, so such a transaction could be committed before the
    point on one node and after it on another.
    """
    is_needed = versions.parse(client.read_citus_version(session) or "") < (LOCKS_ALL_NODES_SINCE,)
    workers = session.fetch_column(
        str,
        "SELECT nodename || ' ' || nodeport FROM pg_catalog.pg_dist_node WHERE noderole = 'primary' AND groupid <> 0"
        " ORDER BY nodename, nodeport",
    )
    with contextlib.ExitStack() as stack:
        for address, port in map(split_endpoint, workers) if is_needed else ():
            worker = stack.enter_context(client.connect_to_node(session, address, port, database))
            worker.execute("BEGIN")
            worker.execute("SET LOCAL lock_timeout = '2s'")
            # Each distributed transaction writes this table before it commits. Closing the connection unlocks it.
            worker.execute("LOCK TABLE pg_catalog.pg_dist_transaction IN EXCLUSIVE MODE")
        yield


def retry_on_lock_timeout(acquire: Callable[[], None]) -> None:
    """Retry the function `acquire` after each PostgreSQL lock timeout, for up to LOCK_SECONDS.

    One long wait would block all sessions queued behind it.
    """
    for elapsed in wait.poll(LOCK_SECONDS, 3):
        try:
            return acquire()
        except client.Error as error:
            if getattr(error, "pgcode", "") != "55P03" or elapsed >= LOCK_SECONDS:  # lock_not_available
                raise
    return None
