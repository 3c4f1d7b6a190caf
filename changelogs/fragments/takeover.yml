---
bugfixes:
  - >-
    Redis switchovers, rolling restarts, reboots, removals, slot moves and promotions no longer give keys to a server whose clock differs from the
    primary's by more than 5 seconds (``REDIS_CLOCK_DIFFERS``). A clock that was ahead deleted keys before they expired.
  - >-
    ``cistern.core.reboot`` saves the data of each Redis server first, and does not reboot if a snapshot or an AOF rewrite fails or stalls
    (``REBOOT_DATA_NOT_SAVED``). A restart repeats a failed AOF rewrite first.
minor_changes:
  - >-
    In Sentinel mode, the default ``min-replicas-max-lag`` follows ``down-after-milliseconds``, and is 3 instead of 10 seconds, so an isolated primary
    rejects writes before a failover can begin. The next run applies it without a restart. To keep the previous value, set it in ``redis_config``.
