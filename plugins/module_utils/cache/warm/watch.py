"""Warm a cache after its server restarts or becomes primary, by polling its run ID and role.

Polling detects every cause (a crash, a reboot, Sentinel, a manual switchover) without unit dependencies, and leaves
Sentinel's script hooks to the operator.
"""

import os
import time

from ...redis.connection import ErrorReply
from . import checkpoint
from . import job as warm_job

POLL_SECONDS = 2


def query_run_id_and_role(connection):
    """Return the Redis server's run ID and whether it is a primary, as {run_id, primary}."""
    return {"run_id": connection.info("server")["run_id"], "primary": connection.is_primary()}


def detect_restart_or_failover(before, now):
    """Compare two observations of a server, and return the event that triggers warming: restart, failover or None.

    Always None for a replica.
    """
    if not now["primary"] or not before:
        return None
    if not before["primary"]:
        return "failover"
    return "restart" if before["run_id"] != now["run_id"] else None


def watch_for_restart_or_failover(job, directory, fill, stops=lambda: False, sleep=time.sleep):
    """Poll the Redis server, and call `fill(trigger)` to warm the cache after each restart or failover.

    These events are detected by comparing the server's run ID and role with values saved on disk. The saved values are
    updated once `fill` returns True. An interrupted warming is therefore repeated, even after a reboot.
    """
    path, connection = os.path.join(directory, "seen.json"), None
    before = checkpoint.read_json_file(path)
    while not stops():
        try:
            connection = connection or warm_job.connect_to_instance(job)
            now = query_run_id_and_role(connection)
            if now != before:
                trigger = detect_restart_or_failover(before, now)
                if trigger is None or fill(trigger):
                    before = now
                    checkpoint.write_json_file(path, now)
        except (OSError, ErrorReply):
            # The server is down or loading. Other services report that.
            if connection:
                connection.close()
            connection = None
        sleep(POLL_SECONDS)
