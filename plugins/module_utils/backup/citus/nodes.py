"""The other nodes of the cluster, as the program of a backup asks them: over connections like those of Citus itself."""

import contextlib
import json
import time

from ...citus import client
from ..errors import BackupFailed

# One node is backed up at a time, for which it has this lock on the coordinator.
ALONE = "pg_catalog.hashtext('cistern backup')"
ALONE_SECONDS = 12 * 3600
# Since then a restore point locks the metadata of all nodes by itself (Citus, pull request 8352).
LOCKS_ALL_NODES = 14
LOCK_SECONDS = 300


def connect(local, address, port, database):
    """Return a connection to another node, by the certificate of this one."""
    import psycopg2

    settings = psycopg2.extensions.parse_dsn(
        client.value(local, "SELECT pg_catalog.current_setting('citus.node_conninfo')")
    )
    return psycopg2.connect(
        host=address,
        port=port,
        dbname=database,
        user="postgres",
        connect_timeout=10,
        application_name="cistern",
        options=client.options(),
        cursor_factory=psycopg2.extras.RealDictCursor,
        **settings,
    )


def connect_coordinator(job, local):
    """Return a connection to the coordinator, which is `local` on the coordinator itself."""
    if job.coordinates:
        return local
    return connect(local, job.coordinator["address"], job.coordinator["port"], job.deployment)


@contextlib.contextmanager
def alone(job):
    """Wait until no other node is backed up, on the coordinator's word, and give '' or why nobody could be asked."""
    with contextlib.ExitStack() as stack:
        local = stack.enter_context(job.database())
        try:
            coordinator = connect_coordinator(job, local)
            stack.callback(coordinator.close)
            coordinator.autocommit = True
            _wait_alone(coordinator)
        except client.Error as error:
            # a node is worth a backup also where the others are gone
            yield f"[BACKUP_COORDINATOR_UNREACHABLE] the coordinator did not answer: {client.sentence(error)}"
            return
        yield ""


def _wait_alone(coordinator):
    until = time.monotonic() + ALONE_SECONDS
    while not client.value(coordinator, f"SELECT pg_catalog.pg_try_advisory_lock({ALONE})"):
        if time.monotonic() > until:
            raise BackupFailed("[BACKUP_CLUSTER_LOCK_TIMEOUT] the backup of another node does not end")
        time.sleep(2)


def on_all(connection, command):
    """Run a command with one value in JSON on every node; return {(address, port): (group, value)}."""
    rows = client.rows(
        connection,
        "SELECT nodename, nodeport, groupid, success, result FROM pg_catalog.run_command_on_all_nodes(%s)"
        " JOIN pg_catalog.pg_dist_node USING (nodeid)",
        [command],
    )
    for row in rows:
        if not row["success"]:
            raise BackupFailed(
                f"[BACKUP_NODE_UNREACHABLE] {row['nodename']} {row['nodeport']} does not answer: "
                f"{' '.join(row['result'].split())}"
            )
    return {(row["nodename"], row["nodeport"]): (row["groupid"], json.loads(row["result"])) for row in rows}


@contextlib.contextmanager
def writes_paused(connection, database):
    """Let transactions over several nodes wait that were begun at a worker, as the coordinator lets those of its own.

    Before Citus 14.0 a restore point locks the coordinator alone, and such a transaction may lie half on either side.
    """
    version = client.value(connection, "SELECT extversion FROM pg_catalog.pg_extension WHERE extname = 'citus'")
    workers = client.rows(
        connection,
        "SELECT nodename, nodeport FROM pg_catalog.pg_dist_node WHERE noderole = 'primary' AND groupid <> 0"
        " ORDER BY 1, 2",
    )
    with contextlib.ExitStack() as stack:
        for worker in workers if int(version.split(".")[0]) < LOCKS_ALL_NODES else ():
            other = connect(connection, worker["nodename"], worker["nodeport"], database)
            stack.callback(other.close)
            client.run(other, "SET LOCAL lock_timeout = '2s'")
            # where each such transaction notes itself before it commits; it ends with the connection
            client.run(other, "LOCK TABLE pg_catalog.pg_dist_transaction IN EXCLUSIVE MODE")
        yield


def patiently(take):
    """Take a lock that others hold for a moment; all wait behind whoever waits for it, so it is tried again instead."""
    until = time.monotonic() + LOCK_SECONDS
    while True:
        try:
            return take()
        except client.Error as error:
            if getattr(error, "pgcode", "") != "55P03" or time.monotonic() > until:  # lock_not_available
                raise
        time.sleep(3)
