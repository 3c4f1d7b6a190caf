"""The `fetch` operation: restore this node to a restore point in a separate directory, and verify the result."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Iterator

from ...citus import errors, extension
from ...citus.restore.points import FetchRequest, FetchResult
from ...host import fs, versions
from ...host.findings import Finding
from ..errors import BackupFailed
from ..pgbackrest import PgBackRest, Stanza
from . import foreign
from .job import Job
from .listing import open_repository
from .temporary_postgres import RestoredData, TemporaryServer


def main(job: Job) -> FetchResult:
    # A separate lock, so that a running backup does not delay a restore.
    with job.locked("restore.lock"):
        request = job.request(FetchRequest)
        if not request:
            raise BackupFailed(
                Finding("RESTORE_REQUEST_MISSING", "this job has no restore request; only a restore can start it")
            )
        restored = restore_and_verify(job, open_repository(job, request.source, request.stanza), request)
    tables = restored.tables
    counts = f"{len(tables)} tables, {sum(tables.values())} rows"
    text = f"restored this node's data to restore point {request.point}: {counts}"
    return FetchResult(Finding.step("RESTORE_FETCH", text), tables, restored.notes)


def restore_and_verify(job: Job, pgbackrest: PgBackRest, request: FetchRequest) -> RestoredData:
    """Restore a backup into the requested directory, recover it in a temporary server and inspect it."""
    config, directory, point = job.config, request.directory, request.point
    options = [f"--pg1-path={directory}", f"--set={request.label}", f"--tablespace-map-all={request.tablespaces}"]
    options += ["--target-action=promote"]
    options += [f"--type={'name' if point else 'immediate'}"]
    options += [f"--target={point}", f"--target-timeline={_name_timeline(pgbackrest, request)}"] if point else []
    options += ["--delta"] if _prepare_restore_directory(directory) else []
    pgbackrest.call("restore", *options)
    joins_group = config.ha and bool(request.addresses)
    may_reuse_timeline = bool(config.config) and (joins_group or bool(request.source))
    reserved = _reserve_archived_timelines(job, request) if may_reuse_timeline else contextlib.nullcontext()
    try:
        with reserved, TemporaryServer(directory, config.binaries, job.path("trial"), config.deployment) as trial:
            database = foreign.rename_database(trial, config.deployment) if request.roles else config.deployment
            if request.locale:
                _check_locale(trial.read_locale(), request.locale)
            if request.addresses:
                with trial.database() as session:
                    _check_citus_series(extension.list_mismatches(session), config.deployment)
            restored = trial.inspect_data()
            _check_restored_node(restored, request.group)
            is_foreign = bool(request.source) or database != config.deployment
            if request.roles and (is_foreign or not foreign.has_role(trial, request.roles[0])):
                foreign.take_over(trial, database, request.roles)
                restored.notes.extend([] if request.replaces_source else foreign.disconnect(trial))
            if request.addresses:
                trial.reconfigure_restored_node(request.addresses)
            if joins_group:
                # After a rollback, Patroni promotes the previous data to the same timeline number. The restored
                # timeline must therefore stay out of the archive until Restore.finish() resets this setting.
                with trial.database("postgres") as session:
                    session.execute("ALTER SYSTEM SET archive_command = ''")
    except (errors.Error, errors.Absent) as error:
        raise BackupFailed(
            Finding("RESTORE_QUERY_FAILED", f"cannot query the restored server: {errors.format_error(error)}")
        ) from error
    return restored


def _name_timeline(pgbackrest: PgBackRest, request: FetchRequest) -> str:
    """A number requires the timeline's history file, which a repository lacks if it is newer than the timeline."""
    backups = pgbackrest.info().get(pgbackrest.stanza, Stanza()).backups
    is_current = any((each.label, each.timeline) == (request.label, request.timeline) for each in backups)
    return "current" if is_current else str(request.timeline)


@contextlib.contextmanager
def _reserve_archived_timelines(job: Job, request: FetchRequest) -> Iterator[None]:
    """Create empty timeline history files during recovery, so that PostgreSQL does not reuse an archived timeline ID.

    PostgreSQL takes the first ID that has no history file in pg_wal or in the pgBackRest stanza being restored
    (findNewestTimeLine). A backup of another cluster, or from before high availability was enabled, is in another
    stanza than the one that the node archives to now, so PostgreSQL would not see the IDs that are in use there.
    """
    newest = max((int(segment[:8], 16) for segment in job.read_stanza().newest_segments), default=0)
    names = (f"{timeline:08X}.history" for timeline in range(request.timeline + 1, newest + 1))
    paths = [os.path.join(request.directory, "pg_wal", name) for name in names]
    for path in paths:
        with fs.open(path, "w", encoding="utf-8"):
            pass
    try:
        yield
    finally:
        for path in paths:
            fs.unlink(path)


def _check_locale(restored: str | None, wanted: str) -> None:
    if restored and restored != wanted:
        raise BackupFailed(
            Finding(
                "RESTORE_LOCALE_MISMATCH",
                f"the database in the backup has the locale {restored!r}, but citus_locale is {wanted}",
                f"Restore it to a cluster that was created with citus_locale: {restored!r}",
            )
        )


def _check_citus_series(mismatches: list[extension.Mismatch], database: str) -> None:
    """The restore updates an extension from an older series, if the installed package has the scripts for that."""
    for each in mismatches:
        if each.is_newer or not each.has_path:
            needed, installed = map(versions.extract_upstream, (each.installed, each.available))
            raise BackupFailed(
                Finding(
                    "RESTORE_CITUS_MISMATCH",
                    f"the backup has {each.name} {needed!r}, which the installed version {installed} cannot open",
                    f"First run cistern.core.citus_upgrade -e cistern_target={database} -e citus_version={needed}"
                    if each.is_newer
                    else f"Restore it to a cluster that was created with citus_version: {needed!r}",
                )
            )


def _check_restored_node(restored: RestoredData, group: int | None) -> None:
    if group not in (None, restored.group):
        raise BackupFailed(
            Finding(
                "RESTORE_WRONG_NODE_GROUP",
                f"the restored data belongs to Citus node group {restored.group} (`groupid` in "
                f"pg_dist_node), but this node needs the data of group {group}",
            )
        )
    if restored.missing_shards:
        examples = ", ".join(restored.missing_shards[:5])
        raise BackupFailed(
            Finding(
                "BACKUP_SHARDS_MISSING",
                f"the backup lacks {len(restored.missing_shards)} shards of this node, including {examples}",
                "To restore, select another restore point. After a test restore, see "
                "docs/alerts/CitusBackupVerificationFailed.md",
            )
        )


def _prepare_restore_directory(directory: str) -> bool:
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
