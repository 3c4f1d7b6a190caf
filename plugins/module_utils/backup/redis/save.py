"""The `save` operation: take a safety backup of all shards from this host before a cluster restore.

Client writes are blocked, and each primary is copied. Retention never deletes this backup.
"""

from __future__ import annotations

import time

from ...host.findings import Finding
from ...redis.backups import SaveResult
from ...redis.connection import redis
from ..errors import BackupFailed
from . import metrics, sets, shards, take
from .job import Job
from .listing import KEPT


def main(job: Job) -> SaveResult:
    with job.locked():
        moment, keys = int(time.time()), 0
        try:
            for node in shards.find_primaries(job):
                manifest, _snapshot = take.create_snapshot(job.copy_for_remote_node(node), [KEPT], moment)
                keys += manifest.keys
                take.delete_local_copy(job)
        except (OSError, redis.RedisError) as error:
            raise BackupFailed(Finding.from_error("BACKUP_FAILED", error)) from error
        finally:
            take.delete_local_copy(job)
        metrics.record_job_results(job)
    name = sets.format_cluster_backup_id(moment)
    return SaveResult(
        Finding.step("RESTORE_SAVE_CURRENT_DATA", f"saved the current {keys} keys as backup {name}"), name
    )
