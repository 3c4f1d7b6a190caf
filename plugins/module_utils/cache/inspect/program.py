"""The metrics of a cache as a host tells them by itself: `metrics`, from a timer.

Each instance of a deployment runs it, and one of them is walked. The others take their file away, so that nothing old
is told. The job and the password are credentials that systemd hands over.
"""

import json
import os
import time

from ...host import atomic
from ...host.codes import with_context
from ...redis import connection
from ...redis.connection import redis
from ...redis.election import elect, observe_shard, with_its_keys
from . import metrics
from .survey import survey

# A primary answers the application: it is walked more slowly.
PRIMARY = 4


def main(_verb, _arguments):
    job = read()
    try:
        done = run(job)
    except redis.ConnectionError as error:
        remove(job["file"])
        # that the server is down is told by others
        done = f"[CACHE_SERVER_UNAVAILABLE] nothing is told: {error}"
    print(with_context(job["policy"]["deployment"], done), flush=True)


def read():
    text = _credential("job.json")
    job = json.loads("\n".join(line for line in text.splitlines() if not line.startswith("#")))
    return {**job, "password": _credential("redis.password").rstrip("\n")}


def _credential(name):
    with open(os.path.join(os.environ["CREDENTIALS_DIRECTORY"], name), encoding="utf-8") as file:
        return file.read()


def run(job):
    """Scan the instance if it is elected, and return what was done."""

    def connect(number):
        return connection.connect(job["addresses"], job["port"], job["password"], job["user"], number)

    client = connect(0)
    shard = observe_shard(client)
    nodes = with_its_keys(job["nodes"], shard)
    whose = elect(client.info("replication"), job["host"], nodes)
    if not whose.mine:
        remove(job["file"])
        return f"[CACHE_SCAN_SKIPPED] {whose.why}"
    # by plain commands, for which the user needs no right to run scripts
    found = survey(connect, job["policy"], job["rate"] / (PRIMARY if whose.role == "primary" else 1), "commands")
    # the same keys have the same name, whoever is walked and whoever is primary
    name = min([job["host"], *(node["host"] for node in nodes)]) if shard else ""
    # until it is whole its name does not end in .prom, and the exporter takes no notice
    atomic.write(job["file"], metrics.text(found, job["policy"], time.time(), name))
    return f"[CACHE_SCAN_KEYS] {whose.why}: {found['walk']['keys']} keys in {found['walk']['seconds']:.1f} s"


def remove(path):
    if os.path.exists(path):
        os.unlink(path)
