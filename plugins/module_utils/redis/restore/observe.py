"""The servers of a deployment as a restore needs them, and what one that has begun remembers."""

import json
import os
import time

from ansible_collections.cistern.core.plugins.module_utils.host import atomic
from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server
from ansible_collections.cistern.core.plugins.module_utils.redis import topology as redis_topology
from ansible_collections.cistern.core.plugins.module_utils.redis.connection import pairs
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.contract import Have, Journal

JOURNAL = "journal.json"
# A Sentinel asks a primary for its part every 10 s.
SEEN_SECONDS = 30


def observe(servers, me, state, seconds=30) -> Have:
    """Return what there is; `servers` are those of a switchover, `state` the folder of the instance's backups."""
    seen, decision = redis_topology.settle(servers.look, servers.deployment, seconds)
    mine = seen["nodes"][me]
    return {
        **seen,
        "primary": decision.primary,
        "settled": decision.settled,
        "why": decision.why,
        "settings": redis_server.running(servers.connect(me, redis_topology.TIMEOUT)) if mine["answers"] else {},
        "patience": {endpoint: _patience(servers, endpoint) for endpoint in seen["sentinels"]},
        "journal": read(state),
    }


def _patience(servers, endpoint):
    try:
        master = pairs(servers.sentinel(endpoint, "MASTER", redis_topology.monitor_name(servers.deployment)))
    except (redis_server.RedisError, redis_server.WrongPassword, OSError):
        return None
    return int(master["down-after-milliseconds"])


def wait_seen(servers, endpoint):
    """Wait until a Sentinel knows that the primary is one again: it fails over from one that is a replica for long.

    It counts from when it first saw it as one (sentinel.c, sentinelCheckSubjectivelyDown).
    """
    until = time.monotonic() + SEEN_SECONDS
    while (
        pairs(servers.sentinel(endpoint, "MASTER", redis_topology.monitor_name(servers.deployment))).get(
            "role-reported"
        )
        == "slave"
    ):
        if time.monotonic() > until:
            break
        time.sleep(0.2)


def read(state) -> "Journal | None":
    try:
        with open(os.path.join(state, JOURNAL), encoding="utf-8") as file:
            return json.load(file)
    except FileNotFoundError:
        return None


def write(state, journal: Journal):
    """Remember; it outlives a loss of power."""
    atomic.write(os.path.join(state, JOURNAL), json.dumps(journal), 0o600, durable=True)


def forget(state):
    if os.path.exists(os.path.join(state, JOURNAL)):
        os.unlink(os.path.join(state, JOURNAL))
