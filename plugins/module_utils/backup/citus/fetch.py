"""The `fetch` operation: restore this node to a restore point in a separate directory, and verify the result.

The request (see Job.request()) is {directory, tablespaces, point, timeline, label, stanza, group, addresses}, plus
`source` for another cluster's repository.
"""

import contextlib
import os

from ...citus import client
from ...host import fs
from ...host.findings import Finding
from ..errors import BackupFailed
from .listing import open_repository
from .temporary_postgres import TemporaryServer


def main(job):
    # A separate lock, so that a running backup does not delay a restore.
    with job.locked("restore.lock"):
        request = job.request()
        if not request:
            raise BackupFailed(
                Finding(
                    "RESTORE_REQUEST_MISSING",
                    "the file with the restore request is missing because another job consumed it; rerun the restore",
                )
            )
        with open_repository(job, request) as pgbackrest:
            found = restore_and_verify(job, pgbackrest, request)
    rows = sum(found["tables"].values())
    return {
        "text": (
            f"[RESTORE_FETCH] restored this node's data to restore point {request['point']}: {len(found['tables'])} "
            f"tables, {rows} rows"
        ),
        **found,
    }


def restore_and_verify(job, pgbackrest, request):
    """Restore a backup into the requested directory, recover it in a temporary server and return its row counts.

    The directory is request["folder"]. See count_rows_and_find_missing_shards() for the result.
    Without a restore point, recovery stops at the end of the backup.
    """
    directory, point = request["folder"], request["point"]
    options = [f"--pg1-path={directory}", f"--set={request['label']}", f"--tablespace-map-all={request['tablespaces']}"]
    options += ["--target-action=promote"]
    options += [f"--type={'name' if point else 'immediate'}"]
    options += [f"--target={point}", f"--target-timeline={request['timeline']}"] if point else []
    options += ["--delta"] if _prepare_restore_directory(directory) else []
    pgbackrest.call("restore", *options)
    joins_group = job.has_ha and "addresses" in request
    reserved = _reserve_archived_timelines(job, request) if joins_group else contextlib.nullcontext()
    try:
        with reserved, TemporaryServer(directory, job.binaries, job.path("trial"), job.deployment) as trial:
            found = trial.count_rows_and_find_missing_shards()
            _check_restored_node(found, request.get("group"))
            if "addresses" in request:
                trial.reconfigure_restored_node(request["addresses"])
            if joins_group:
                # After a rollback, Patroni promotes the previous data to the same timeline number. The restored
                # timeline must therefore stay out of the archive until Restore.finish() resets this setting.
                with trial.database("postgres") as connection:
                    client.execute_statement(connection, "ALTER SYSTEM SET archive_command = ''")
    except (client.Error, client.Absent) as error:
        raise BackupFailed(
            Finding("RESTORE_QUERY_FAILED", f"cannot query the restored server: {client.format_error(error)}")
        ) from error
    return found


@contextlib.contextmanager
def _reserve_archived_timelines(job, request):
    """Create empty timeline history files during recovery, so that PostgreSQL does not reuse an archived timeline ID.

    PostgreSQL takes the first ID that has no history file in pg_wal or in the pgBackRest stanza being restored
    (findNewestTimeLine). A backup from before high availability was enabled is in another stanza than the one that the
    node archives to now, so PostgreSQL would not see the IDs that are in use there.
    """
    archives = job.pgbackrest.info().get(job.stanza, {}).get("archive", [])
    newest = max((int(each["max"][:8], 16) for each in archives if each.get("max")), default=0)
    names = (f"{timeline:08X}.history" for timeline in range(request["timeline"] + 1, newest + 1))
    paths = [os.path.join(request["folder"], "pg_wal", name) for name in names]
    for path in paths:
        with fs.open(path, "w", encoding="utf-8"):
            pass
    try:
        yield
    finally:
        for path in paths:
            fs.unlink(path)


def _check_restored_node(found, group):
    if group not in (None, found["group"]):
        raise BackupFailed(
            Finding(
                "RESTORE_WRONG_NODE_GROUP",
                f"the restored data belongs to Citus node group {found['group']} (`groupid` in "
                f"pg_dist_node), but this node needs the data of group {group}",
            )
        )
    if found["missing"]:
        examples = ", ".join(found["missing"][:5])
        raise BackupFailed(
            Finding(
                "BACKUP_SHARDS_MISSING",
                f"the backup lacks {len(found['missing'])} shards of this node, including {examples}",
            )
        )


def _prepare_restore_directory(directory):
    """Empty the restore directory, unless it holds an interrupted restore that `pgbackrest --delta` can resume.

    Return True if the restore can be resumed.
    """
    entries = set(fs.listdir(directory))
    if entries & {"backup.manifest", "PG_VERSION"}:
        # The temporary server was killed together with the job.
        with contextlib.suppress(FileNotFoundError):
            fs.unlink(os.path.join(directory, "postmaster.pid"))
        return True
    for name in entries:
        path = os.path.join(directory, name)
        (fs.rmtree if fs.isdir(path) and not fs.islink(path) else fs.unlink)(path)
    return False
