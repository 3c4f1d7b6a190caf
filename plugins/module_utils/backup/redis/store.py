"""The `store` operation: upload an RDB file of the current data, so that a restore can be undone.

The primary saved the file while writes were blocked. Retention never deletes this backup.
"""

import time

from ...host import fs
from ...host.findings import Finding
from ...redis.connection import redis
from ..errors import BackupFailed
from . import metrics, samples, take
from .keyspace import count_keys
from .listing import KEPT


def main(job):
    with job.locked():
        path = job.path("copy", take.DUMP)
        if not fs.exists(path):
            raise BackupFailed(
                Finding("BACKUP_DUMP_MISSING", f"cannot store the backup: the RDB file {path} does not exist")
            )
        try:
            open_database = take.make_database_connector(job)
            client = open_database(0)
            keys = count_keys(client)
            drawn = samples.select_unchanged_sampled_keys(open_database, samples.sample_keys(open_database, keys))
            at = time.time()
            manifest = take.write_manifest(job, client, path, at, (keys, count_keys(client)), drawn)
            snapshot = take.upload_snapshot(job, manifest, at, KEPT)
        except (OSError, redis.RedisError) as error:
            raise BackupFailed(str(error)) from error
        finally:
            take.delete_local_copy(job)
        metrics.record_job_results(job)
    return {
        "text": f"[RESTORE_SAVE_CURRENT_DATA] saved the current {manifest['keys']} keys as backup {snapshot[:8]}",
        "id": snapshot[:8],
    }
