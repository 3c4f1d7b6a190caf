"""The `fetch` operation: download a Redis backup from the repository and verify it before it is restored."""

import os

from ...host import fs
from ...host.codes import add_context_to_message
from ...host.findings import Finding
from ..errors import BackupFailed, Damaged
from ..timestamps import format_timestamp
from . import aof, rdb
from .listing import list_backups, select_backup
from .take import DUMP
from .temporary_server import TemporaryServer
from .verify import download_snapshot, find_differences_from_manifest

DIRECTORY = "restore"


def main(job):
    with job.locked():
        request = job.request()
        restic, series = job.open_source_repository(request)
        found, moment = select_backup(list_backups(restic.snapshots(series)), request["from"]), request.get("moment")
        if "part" in request:
            found = _find_shard_snapshot(found, request["part"])
        directory = job.path(DIRECTORY)
        fs.rmtree(directory, ignore_errors=True)
        try:
            manifest = download_snapshot(restic, found, directory)
            with TemporaryServer(directory, manifest["memory"], job.modules) as shadow:
                problems = list(find_differences_from_manifest(shadow, manifest))
            if problems:
                raise Damaged(add_context_to_message(f"backup {found['id']}", "; ".join(problems)))
            if moment:
                manifest = _recover_to_time(job, directory, manifest, moment)
        except BaseException:
            fs.rmtree(directory, ignore_errors=True)
            raise
    timestamp = format_timestamp(moment or found["at"])
    text = f"[RESTORE_FETCH] downloaded and verified backup {found['id']} from {timestamp}: {manifest['keys']} keys"
    more = {"databases": [int(number) for number in manifest["keyspace"]["after"]], "keys": manifest["keys"]}
    more.update(redis=manifest["redis"], memory=manifest["memory"], module_state=manifest.get("module_state", []))
    return {"text": text, "snapshot": found, **more}


def _find_shard_snapshot(found, original_id):
    """Find the restic snapshot of one Redis Cluster shard by its original ID. restic changes IDs when tags change."""
    [part] = [each for each in found["parts"] if each["was"] == original_id] or [None]
    if part is None:
        raise BackupFailed(
            Finding(
                "BACKUP_SHARD_COPY_MISSING",
                f"Redis Cluster backup {found['id']} is incomplete: the restic snapshot "
                f"{original_id} of one shard no longer exists",
            )
        )
    return part


def _recover_to_time(job, directory, manifest, moment):
    """Rebuild the backup's RDB file with the data as of the Unix time `moment`, by replaying the AOF up to then."""
    name = aof.truncate_aof(directory, moment)
    fs.unlink(os.path.join(directory, DUMP))
    with TemporaryServer(directory, manifest["memory"], job.modules, (aof.DIRECTORY, name)) as shadow:
        shadow.client(0).save()
        usage = shadow.client(0).info("memory")
        # The temporary server's many empty databases take about 100 MB in Redis 8.8.
        memory = usage["used_memory"] - usage["used_memory_startup"]
    fs.rmtree(os.path.join(directory, aof.DIRECTORY), ignore_errors=True)
    return {**manifest, "memory": memory, **rdb.validate_rdb(os.path.join(directory, DUMP))}
