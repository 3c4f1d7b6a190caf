"""The `store` operation: upload an RDB file of the current data, so that a restore can be undone.

The primary saved the file while writes were blocked. Retention never deletes this backup.
"""

from __future__ import annotations

import time

from ...host import fs
from ...host.findings import Finding
from ...redis.backups import SaveResult
from ...redis.connection import redis
from ..errors import BackupFailed
from . import metrics, samples, take
from .job import Job
from .listing import KEPT
from .manifest import DUMP, Keyspace


def main(job: Job) -> SaveResult:
    with job.locked():
        path = job.path("copy", DUMP)
        if not fs.exists(path):
            raise BackupFailed(
                Finding("BACKUP_DUMP_MISSING", f"cannot store the backup: the RDB file {path} does not exist")
            )
        try:
            client = job.connect()
            keys = take.count_keys(client)
            drawn = samples.select_unchanged_sampled_keys(job.connect, samples.sample_keys(job.connect, keys))
            copy = take.Copy(time.time(), Keyspace(keys, take.count_keys(client)), drawn)
            manifest = take.build_manifest(job, client, copy)
            name = take.upload_snapshot(job, manifest, [KEPT])[:8]
        except (OSError, redis.RedisError) as error:
            raise BackupFailed(Finding.from_error("BACKUP_FAILED", error)) from error
        finally:
            take.delete_local_copy(job)
        metrics.record_job_results(job)
    message = Finding.step("RESTORE_SAVE_CURRENT_DATA", f"saved the current {manifest.keys} keys as backup {name}")
    return SaveResult(message, name)
