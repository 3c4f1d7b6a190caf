"""A Celery application. As a script, it enqueues jobs."""

import os

from celery import Celery
from progress import NAME, record, repeat

app = Celery(broker=os.environ["REDIS_URL"])
job = app.task(record, name="record")

if __name__ == "__main__":
    repeat(lambda began: job.apply_async([began], queue=NAME))
