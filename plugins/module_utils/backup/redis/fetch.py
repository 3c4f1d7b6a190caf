"""The `fetch` operation: download a Redis backup from the repository and verify it before it is restored."""

from __future__ import annotations

import contextlib
import os
from dataclasses import replace

from ...host import fs, wait
from ...host.findings import Finding
from ...redis import key_filter, saving
from ...redis.backups import Backup, FetchRequest, FetchResult
from ...redis.connection import redis
from ...redis.library_client import query_info
from ..errors import BackupFailed
from ..timestamps import format_timestamp
from . import aof, rdb, take
from .job import Job
from .listing import list_backups, select_backup
from .manifest import DUMP, Keyspace, Manifest, write_manifest
from .temporary_server import MemoryLow, TemporaryServer, require_memory
from .verify import check_files, download_snapshot, require_match_with_manifest

DIRECTORY = "restore"
# After this time, the download starts even if the server is still saving. A restore is urgent.
SNAPSHOT_WAIT_SECONDS = 120
MEMORY_REMEDY = "Restore all keys of a backup by its ID, which needs no temporary server, or add memory"


def main(job: Job) -> FetchResult:
    with job.locked():
        request = job.request(FetchRequest) or FetchRequest()
        directory = job.path(DIRECTORY)
        is_deferred = False
        try:
            found = request.present or _download(job, request, directory)
            manifest, file = check_files(found, directory)
            if manifest.modules and (missing := {*manifest.modules} - {*take.list_modules(job.connect())}):
                _require_no_module_data(job, found, manifest, missing)
            keys = manifest.keys
            if request.moment or request.include_patterns or request.exclude_patterns:
                try:
                    manifest, file, keys = _rebuild(job, directory, manifest, request)
                except MemoryLow as error:
                    if not request.may_defer:
                        raise BackupFailed(replace(error.args[0], remedy=MEMORY_REMEDY)) from None
                    is_deferred = True
        except BaseException:
            fs.rmtree(directory, ignore_errors=True)
            raise
    timestamp = format_timestamp(request.moment or found.at)
    return FetchResult(
        Finding.step(
            "RESTORE_FETCH",
            f"downloaded and verified backup {found.original_id} from {timestamp}: {manifest.keys} keys",
        ),
        snapshot=found,
        databases=file.databases or ([*manifest.keyspace.after] if file.keys else []),
        keys=manifest.keys,
        redis=manifest.redis,
        memory=_estimate_data_memory(manifest),
        module_state=manifest.module_state,
        expires=manifest.expires,
        is_deferred=is_deferred,
        excluded_keys=max(0, keys - manifest.keys),
    )


def _estimate_data_memory(manifest: Manifest) -> int:
    """A full server exceeds its maxmemory at times, and a replica ignores it."""
    memory = manifest.data_memory or manifest.memory
    return min(memory, manifest.maxmemory or memory)


def _download(job: Job, request: FetchRequest, directory: str) -> Backup:
    restic, series = job.open_source_repository(request)
    found = select_backup(list_backups(restic.snapshots(series)), request.backup, series)
    if request.part is not None:
        found = _find_shard_snapshot(found, request.part)
    fs.rmtree(directory, ignore_errors=True)
    _wait_for_running_snapshot(job)
    download_snapshot(restic, found, directory)
    return found


def _wait_for_running_snapshot(job: Job) -> None:
    """Under writes, a snapshot's copy-on-write memory peaks at its end. Avoid adding restic's memory to that peak."""
    with contextlib.suppress(BackupFailed, OSError, redis.RedisError):
        client = job.connect()
        wait.until(
            lambda: not query_info(client, "persistence").is_set("rdb_bgsave_in_progress"), SNAPSHOT_WAIT_SECONDS, 0.2
        )


def _require_no_module_data(job: Job, found: Backup, manifest: Manifest, missing: set[str]) -> None:
    """Load the backup of a server that had more modules. redis-check-rdb accepts the data of any module."""
    try:
        require_match_with_manifest(job, found, job.path(DIRECTORY), manifest)
    except MemoryLow as error:
        remedy = f"Load the modules {', '.join(sorted(missing))}, as the backed-up server did, to avoid this test"
        raise BackupFailed(replace(error.args[0], remedy=remedy)) from None


def _find_shard_snapshot(found: Backup, original_id: str) -> Backup:
    """Find the restic snapshot of one Redis Cluster shard by its original ID. restic changes IDs when tags change."""
    part = next((each for each in found.parts if each.original_id == original_id), None)
    if part is None:
        raise BackupFailed(
            Finding(
                "BACKUP_SHARD_COPY_MISSING",
                f"Redis Cluster backup {found.id} is incomplete: the restic snapshot "
                f"{original_id} of one shard no longer exists",
                "Select another backup with redis_restore_to",
            )
        )
    return part


def _rebuild(job: Job, directory: str, manifest: Manifest, request: FetchRequest) -> tuple[Manifest, rdb.RdbFile, int]:
    """Rewrite the RDB file with the requested keys, as of the recovery time. Raises MemoryLow before any change.

    Also return the number of keys before the patterns were applied.
    """
    require_memory(_estimate_data_memory(manifest))
    appended = None
    if request.moment:
        appended = (aof.DIRECTORY, aof.truncate_aof(directory, request.moment))
        fs.unlink(os.path.join(directory, DUMP))
    with TemporaryServer(directory, manifest.memory, job.config.modules, appended) as shadow:
        total = sum(take.count_keys(shadow.client(0)).values())
        key_filter.delete_excluded_keys(shadow.connection, request.include_patterns, request.exclude_patterns)
        saving.save_snapshot(shadow.connection)
        keys = take.count_keys(shadow.client(0))
        usage = query_info(shadow.client(0), "memory")
        # The temporary server's many empty databases take about 100 MB in Redis 8.8.
        memory = usage.get_int("used_memory") - usage.get_int("used_memory_startup")
    fs.rmtree(os.path.join(directory, aof.DIRECTORY), ignore_errors=True)
    file = rdb.validate_rdb(os.path.join(directory, DUMP))
    recovered = replace(
        manifest,
        memory=memory,
        data_memory=memory,
        keyspace=Keyspace(before=keys, after=keys),
        sample=[],
        keys=file.keys,
        expires=file.expires,
        rdb=file.version,
        bytes=file.size,
        module_state=file.module_state or manifest.module_state,
    )
    write_manifest(directory, recovered)
    return recovered, file, total
