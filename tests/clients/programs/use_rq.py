"""Enqueue RQ jobs. The argument, `busy` or `idle`, is the state in which a fault finds the worker."""

import os
import sys
import time

from progress import NAME, record, repeat
from redis import Redis
from redis.backoff import ConstantBackoff
from redis.retry import Retry
from rq import Queue


class RetryingRedis(Redis):
    """For `rq worker --connection-class`. docs/applications/compatibility.md shows this class."""

    @classmethod
    def from_url(cls, url, **options):
        return super().from_url(url, retry=Retry(ConstantBackoff(1), 120), **options)


def work_slowly(began):
    time.sleep(2)
    record(began)


def keep_busy(began):
    if queue.is_empty():
        queue.enqueue("use_rq.work_slowly", began)


def enqueue_between_faults(began):
    if not os.path.exists("/run/clients/fault"):
        queue.enqueue(record, began)


if __name__ == "__main__":
    queue = Queue(NAME, connection=Redis.from_url(os.environ["REDIS_URL"]))
    repeat({"busy": keep_busy, "idle": enqueue_between_faults}[sys.argv[1]])
