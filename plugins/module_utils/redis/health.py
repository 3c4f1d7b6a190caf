"""Detect from INFO and the settings why a Redis primary rejects writes, for the health check and doctor.yml.

The conditions follow processCommand() in the server's src/server.c, so no test key has to be written.
"""

from __future__ import annotations

WRITE_SETTINGS = ("min-replicas-to-write", "save", "stop-writes-on-bgsave-error")
# A full server falls slightly below its limit whenever a client buffer is released.
HEADROOM_BYTES, HEADROOM_RATIO = 1 << 20, 0.01


def can_evict(info, expiring_keys):
    policy = info["maxmemory_policy"]
    return policy.startswith("allkeys-") or (policy.startswith("volatile-") and expiring_keys > 0)


def is_out_of_memory(info, keys, expiring_keys):
    """Whether writes fail with OOM. Replication and AOF buffers do not count towards maxmemory."""
    limit, used = info["maxmemory"], info["used_memory"] - info.get("mem_not_counted_for_evict", 0)
    is_full = limit > 0 and used >= limit - min(HEADROOM_BYTES, HEADROOM_RATIO * limit)
    return is_full and not (keys and can_evict(info, expiring_keys))


def are_writes_blocked_by_failed_snapshot(info, settings):
    """Whether writes fail with MISCONF until a snapshot succeeds."""
    stops = settings.get("stop-writes-on-bgsave-error") == "yes" and bool(settings.get("save"))
    return stops and info.get("rdb_last_bgsave_status") != "ok"


def are_writes_blocked_by_aof_error(info):
    """Whether writes fail with MISCONF until the AOF is writable."""
    return bool(info.get("aof_enabled")) and info.get("aof_last_write_status", "ok") != "ok"


def has_too_few_replicas(info, settings):
    """Whether a primary rejects writes with NOREPLICAS, because it has fewer good replicas than min-replicas-to-write.

    False if that check is disabled, in which case INFO has no min_slaves_good_slaves field.
    """
    required = int(settings.get("min-replicas-to-write") or 0)
    return info.get("min_slaves_good_slaves", required) < required
