"""Run queries and take locks on the other Citus nodes, using the connection settings that Citus itself uses."""

import contextlib
import json
import time

from ...citus import client
from ...host.findings import Finding
from ..errors import BackupFailed

# The advisory lock on the coordinator that allows one backup at a time.
BACKUP_LOCK = "pg_catalog.hashtext('cistern backup')"
BACKUP_LOCK_TIMEOUT_SECONDS = 12 * 3600
# From this major version, a restore point locks the metadata of all nodes (Citus pull request 8352).
LOCKS_ALL_NODES_SINCE = 14
LOCK_SECONDS = 300


def connect_to_node(local, address, port, database, **options):
    """Connect to another node with this node's certificate. `local` is a connection to this node."""
    import psycopg2

    settings = psycopg2.extensions.parse_dsn(
        client.fetch_value(local, "SELECT pg_catalog.current_setting('citus.node_conninfo')")
    )
    return psycopg2.connect(
        host=address,
        port=port,
        dbname=database,
        user="postgres",
        connect_timeout=10,
        application_name="cistern",
        options=client.build_session_options(),
        cursor_factory=psycopg2.extras.RealDictCursor,
        **{**settings, **options},
    )


def connect_to_coordinator(job, local):
    """Return a connection to the Citus coordinator. If this node is the coordinator, reuse the connection `local`."""
    if job.coordinates:
        return local
    # With high availability, the address and port are comma-separated lists, from which libpq selects the primary.
    options = {"target_session_attrs": "primary"} if job.has_ha else {}
    return connect_to_node(local, job.coordinator["address"], job.coordinator["port"], job.deployment, **options)


@contextlib.contextmanager
def hold_cluster_backup_lock(job):
    """Hold the advisory lock on the coordinator that lets only one node run a backup at a time.

    Yield '' once the lock is held. If the coordinator is unreachable, continue without the lock and yield a warning.
    """
    with contextlib.ExitStack() as stack:
        local = stack.enter_context(job.database())
        try:
            coordinator = connect_to_coordinator(job, local)
            stack.callback(coordinator.close)
            coordinator.autocommit = True
            _acquire_backup_lock(coordinator)
        except client.Error as error:
            # Back up the node even if the rest of the cluster is down.
            yield f"[BACKUP_COORDINATOR_UNREACHABLE] cannot reach the coordinator: {client.format_error(error)}"
            return
        yield ""


def _acquire_backup_lock(coordinator):
    until = time.monotonic() + BACKUP_LOCK_TIMEOUT_SECONDS
    while not client.fetch_value(coordinator, f"SELECT pg_catalog.pg_try_advisory_lock({BACKUP_LOCK})"):
        if time.monotonic() > until:
            raise BackupFailed(
                Finding("BACKUP_CLUSTER_LOCK_TIMEOUT", "timed out waiting for the backup of another node")
            )
        time.sleep(2)


def query_all_nodes(connection, command):
    """Run a query that returns one JSON value on every node. Return {(address, port): (group, value)}."""
    rows = client.fetch_rows(
        connection,
        "SELECT nodename, nodeport, groupid, success, result FROM pg_catalog.run_command_on_all_nodes(%s)"
        " JOIN pg_catalog.pg_dist_node USING (nodeid)",
        [client.restrict_remote_query(command)],
    )
    for row in rows:
        if not row["success"]:
            raise BackupFailed(
                Finding(
                    "BACKUP_NODE_UNREACHABLE",
                    f"cannot query the Citus node {row['nodename']} port {row['nodeport']}: "
                    f"{' '.join(row['result'].split())}",
                )
            )
    return {(row["nodename"], row["nodeport"]): (row["groupid"], json.loads(row["result"])) for row in rows}


@contextlib.contextmanager
def pause_worker_commits(connection, database):
    """While a restore point is created, block the commit of distributed transactions that started on a worker.

    Before Citus 14.0, a restore point locks only the coordinator, so such a transaction could be committed before the
    point on one node and after it on another.
    """
    version = client.fetch_value(connection, "SELECT extversion FROM pg_catalog.pg_extension WHERE extname = 'citus'")
    workers = client.fetch_rows(
        connection,
        "SELECT nodename, nodeport FROM pg_catalog.pg_dist_node WHERE noderole = 'primary' AND groupid <> 0"
        " ORDER BY 1, 2",
    )
    with contextlib.ExitStack() as stack:
        for worker in workers if int(version.split(".")[0]) < LOCKS_ALL_NODES_SINCE else ():
            other = connect_to_node(connection, worker["nodename"], worker["nodeport"], database)
            stack.callback(other.close)
            client.execute_statement(other, "SET LOCAL lock_timeout = '2s'")
            # Each distributed transaction writes this table before it commits. Closing the connection unlocks it.
            client.execute_statement(other, "LOCK TABLE pg_catalog.pg_dist_transaction IN EXCLUSIVE MODE")
        yield


def retry_on_lock_timeout(acquire):
    """Retry the function `acquire` after each PostgreSQL lock timeout, for up to LOCK_SECONDS.

    One long wait would block all sessions queued behind it.
    """
    until = time.monotonic() + LOCK_SECONDS
    while True:
        try:
            return acquire()
        except client.Error as error:
            if getattr(error, "pgcode", "") != "55P03" or time.monotonic() > until:  # lock_not_available
                raise
        time.sleep(3)
