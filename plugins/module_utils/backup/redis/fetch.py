"""The `fetch` operation: download a Redis backup from the repository and verify it before it is restored."""

from __future__ import annotations

import os
from dataclasses import replace

from ...host import fs
from ...host.findings import Finding
from ...redis.backups import Backup, FetchRequest, FetchResult
from ...redis.connection import query_info
from ..errors import BackupFailed
from ..timestamps import format_timestamp
from . import aof, rdb
from .job import Job
from .listing import list_backups, select_backup
from .manifest import DUMP, Manifest
from .temporary_server import TemporaryServer
from .verify import download_snapshot, require_match_with_manifest

DIRECTORY = "restore"


def main(job: Job) -> FetchResult:
    with job.locked():
        request = job.request(FetchRequest) or FetchRequest()
        restic, series = job.open_source_repository(request)
        found = select_backup(list_backups(restic.snapshots(series)), request.backup)
        if request.part is not None:
            found = _find_shard_snapshot(found, request.part)
        directory = job.path(DIRECTORY)
        fs.rmtree(directory, ignore_errors=True)
        try:
            manifest = download_snapshot(restic, found, directory)
            require_match_with_manifest(job, found, directory, manifest)
            if request.moment:
                manifest = _recover_to_time(job, directory, manifest, request.moment)
        except BaseException:
            fs.rmtree(directory, ignore_errors=True)
            raise
    timestamp = format_timestamp(request.moment or found.at)
    return FetchResult(
        Finding.step(
            "RESTORE_FETCH", f"downloaded and verified backup {found.id} from {timestamp}: {manifest.keys} keys"
        ),
        snapshot=found,
        databases=list(manifest.keyspace.after),
        keys=manifest.keys,
        redis=manifest.redis,
        memory=manifest.memory,
        module_state=manifest.module_state,
    )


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


def _recover_to_time(job: Job, directory: str, manifest: Manifest, moment: int) -> Manifest:
    """Rebuild the backup's RDB file with the data as of the Unix time `moment`, by replaying the AOF up to then."""
    name = aof.truncate_aof(directory, moment)
    fs.unlink(os.path.join(directory, DUMP))
    with TemporaryServer(directory, manifest.memory, job.config.modules, (aof.DIRECTORY, name)) as shadow:
        shadow.client(0).save()
        usage = query_info(shadow.client(0), "memory")
        # The temporary server's many empty databases take about 100 MB in Redis 8.8.
        memory = usage.get_int("used_memory") - usage.get_int("used_memory_startup")
    fs.rmtree(os.path.join(directory, aof.DIRECTORY), ignore_errors=True)
    file = rdb.validate_rdb(os.path.join(directory, DUMP))
    return replace(manifest, memory=memory, keys=file.keys, module_state=file.module_state or manifest.module_state)
