"""`save`: copy every shard of a cluster into the repository from this host, to be kept whatever the rules say.

It is the way back from a restore, while clients write nothing: each primary is copied, which has all of its keys.
"""

import time

from ...redis.connection import redis
from ..errors import BackupFailed
from . import metrics, sets, shards, take
from .listing import KEPT


def main(job):
    with job.locked():
        moment, keys = int(time.time()), 0
        try:
            for node in shards.primaries(job):
                manifest, _snapshot = take.copied(job.at(node), KEPT, set=moment)
                keys += manifest["keys"]
                take.forget_copy(job)
        except (OSError, redis.RedisError) as error:
            raise BackupFailed(str(error)) from error
        finally:
            take.forget_copy(job)
        metrics.report(job)
    name = sets.name_of(moment)
    return {"text": f"[RESTORE_SAVE_CURRENT_DATA] the present {keys} keys are saved as {name}", "id": name}
