"""The `metrics` operation, run by a systemd timer: scan the cache and export Prometheus metrics per key pattern.

It runs on every Redis instance, but only one, preferably a replica, is scanned. The others delete their metrics file so
that it cannot become stale. The job's configuration and the password are systemd credentials.
"""

import json
import os
import time

from ...host import fs
from ...host.codes import add_context_to_message
from ...redis import connection
from ...redis.connection import redis
from ...redis.job_instance import elect_instance_to_scan, query_shard_members, select_shard_nodes
from . import metrics
from .survey import scan_databases

# Divisor for the scan rate on a primary, which also serves the application.
PRIMARY_RATE_DIVISOR = 4


def main(_operation, _arguments):
    job = read_job_config()
    try:
        message = scan_keys_and_write_metrics(job)
    except redis.ConnectionError as error:
        remove_file_if_exists(job["file"])
        # Other alerts cover a server that is down.
        message = (
            f"[CACHE_SERVER_UNAVAILABLE] no cache metrics were written, because the connection to Redis failed: {error}"
        )
    print(add_context_to_message(job["policy"]["deployment"], message), flush=True)


def read_job_config():
    text = _read_credential("job.json")
    job = json.loads("\n".join(line for line in text.splitlines() if not line.startswith("#")))
    return {**job, "password": _read_credential("redis.password").rstrip("\n")}


def _read_credential(name):
    with fs.open(os.path.join(os.environ["CREDENTIALS_DIRECTORY"], name), encoding="utf-8") as file:
        return file.read()


def scan_keys_and_write_metrics(job):
    """Scan the Redis keys and write their statistics to a Prometheus metrics file. Return a log message.

    Only one instance per deployment or cluster shard scans its keys, preferably a replica. The other instances skip the
    scan.
    """

    def connect_to_database(number):
        return connection.connect_to_first_address(job["addresses"], job["port"], job["password"], job["user"], number)

    client = connect_to_database(0)
    shard = query_shard_members(client)
    nodes = select_shard_nodes(job["nodes"], shard)
    election = elect_instance_to_scan(client.info("replication"), job["host"], nodes)
    if not election.mine:
        remove_file_if_exists(job["file"])
        return f"[CACHE_SCAN_SKIPPED] key scan skipped on this instance: {election.why}"
    # Use plain commands, so that the user needs no permission to run scripts.
    found = scan_databases(
        connect_to_database,
        job["policy"],
        job["rate"] / (PRIMARY_RATE_DIVISOR if election.role == "primary" else 1),
        "commands",
    )
    # The shard label must not depend on which instance is scanned or is the primary.
    name = min([job["host"], *(node["host"] for node in nodes)]) if shard else ""
    fs.write_text(job["file"], metrics.format_metrics(found, job["policy"], time.time(), name))
    return (
        f"[CACHE_SCAN_KEYS] this instance was selected for the key scan ({election.why}): scanned "
        f"{found['scan']['keys']} keys in {found['scan']['seconds']:.1f} s"
    )


def remove_file_if_exists(path):
    if fs.exists(path):
        fs.unlink(path)
