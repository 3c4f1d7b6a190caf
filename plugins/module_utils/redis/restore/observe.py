"""Inspect a Redis deployment before a restore, and read and write the file that records the restore's progress."""

import json
import os
import time

from ...host import fs
from .. import runtime, topology
from ..connection import RedisError, WrongPassword, parse_pairs
from .contract import Have, Journal

JOURNAL = "journal.json"
# Sentinel refreshes a primary's role every 10 s.
ROLE_REFRESH_TIMEOUT_SECONDS = 30


def read_state_before_restore(servers, me, state, seconds=30) -> Have:
    """Return the state that a restore needs: the primary, local settings, Sentinel timeouts and saved progress.

    `servers` holds the connections to the instances and Sentinels, `me` is the local endpoint, and `state` is the
    directory in which an interrupted restore saved its progress.
    """
    seen, decision = topology.wait_for_primary(servers.query_deployment_state, servers.deployment, seconds)
    local = seen["nodes"][me]
    return {
        **seen,
        "primary": decision.primary,
        "settled": decision.settled,
        "why": decision.why,
        "settings": runtime.read_running_settings(servers.connect(me, topology.TIMEOUT)) if local["answers"] else {},
        "timeout": {endpoint: _read_sentinel_down_after(servers, endpoint) for endpoint in seen["sentinels"]},
        "journal": read_journal(state),
    }


def _read_sentinel_down_after(servers, endpoint):
    try:
        master = parse_pairs(
            servers.run_sentinel_command(endpoint, "MASTER", topology.get_monitor_name(servers.deployment))
        )
    except (RedisError, WrongPassword, OSError):
        return None
    return int(master["down-after-milliseconds"])


def wait_for_primary_role(servers, endpoint):
    """Wait until a Sentinel reports the restored server's role as primary again.

    The server is temporarily a replica during the restore. If Sentinel sees it as a replica for too long, Sentinel
    starts a failover (sentinelCheckSubjectivelyDown in src/sentinel.c).
    """
    until = time.monotonic() + ROLE_REFRESH_TIMEOUT_SECONDS
    while (
        parse_pairs(
            servers.run_sentinel_command(endpoint, "MASTER", topology.get_monitor_name(servers.deployment))
        ).get("role-reported")
        == "slave"
    ):
        if time.monotonic() > until:
            break
        time.sleep(0.2)


def read_journal(state) -> "Journal | None":
    try:
        with fs.open(os.path.join(state, JOURNAL), encoding="utf-8") as file:
            return json.load(file)
    except FileNotFoundError:
        return None


def write_journal(state, journal: Journal):
    """Write the restore's progress file (journal) durably, so that it survives a power failure."""
    fs.write_text(os.path.join(state, JOURNAL), json.dumps(journal), 0o600, durable=True)


def delete_journal(state):
    if fs.exists(os.path.join(state, JOURNAL)):
        fs.unlink(os.path.join(state, JOURNAL))
