---
fixed:
  - >-
    Redis switchovers, rolling restarts, reboots, removals, slot moves and promotions no longer give keys to a server whose clock differs from the
    primary's by more than 5 seconds (``REDIS_CLOCK_DIFFERS``). A clock that was ahead deleted keys before they expired.
  - >-
    ``cistern.core.reboot`` saves the data of each Redis server first, and does not reboot if a snapshot or an AOF rewrite fails or stalls
    (``REBOOT_DATA_NOT_SAVED``). A restart repeats a failed AOF rewrite first.
  - >-
    The start guard also protects a replica whose AOF has fewer than 100 keys, and logs ``REDIS_START_UNVERIFIED`` if it cannot tell whether a
    replica has newer data than the starting primary.
changed:
  - >-
    After a power failure, a Redis store (persistence, and no ``allkeys-*`` eviction) waits up to 10 minutes for a member that may have newer data,
    and a run does not start its primary without that member. ``redis_start_guard_timeout`` now defaults to -1, which selects this; a value in the
    inventory still applies. The next run installs the change without a restart.
  - >-
    In Sentinel mode, the default ``min-replicas-max-lag`` follows ``down-after-milliseconds``, and is 3 instead of 10 seconds, so an isolated primary
    rejects writes before a failover can begin. The next run applies it without a restart. To keep the previous value, set it in ``redis_config``.
