"""`store`: put a copy that root has left in the state folder into the repository, to be kept whatever the rules say.

It is the way back from a restore: the data of a primary that takes no writes, as it saved it itself.
"""

import os
import time

from ...redis.connection import redis
from ..errors import BackupFailed
from . import metrics, samples, take
from .keyspace import keyspace
from .listing import KEPT


def main(job):
    with job.locked():
        path = job.path("copy", take.DUMP)
        if not os.path.exists(path):
            raise BackupFailed(f"[BACKUP_DUMP_MISSING] there is no {path}")
        try:
            of_database = take.connect(job)
            client = of_database(0)
            keys = keyspace(client)
            drawn = samples.unchanged(of_database, samples.draw(of_database, keys))
            at = time.time()
            manifest = take.noted(job, client, path, at, (keys, keyspace(client)), drawn)
            snapshot = take.store(job, manifest, at, KEPT)
        except (OSError, redis.RedisError) as error:
            raise BackupFailed(str(error)) from error
        finally:
            take.forget_copy(job)
        metrics.report(job)
    return {
        "text": f"[RESTORE_SAVE_CURRENT_DATA] the present {manifest['keys']} keys are saved as {snapshot[:8]}",
        "id": snapshot[:8],
    }
