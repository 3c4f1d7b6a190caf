---
added:
  - doctor - Report corrupt Redis data files, blocked starts, and Citus nodes that are unreachable, inactive, read-only or out of sync.
  - monitoring - Add the alerts ``RedisOutOfMemory``, ``RedisPersistenceDegraded``, ``RedisSentinelPrimaryDown`` and ``PostgresqlReadOnly``.
changed:
  - A run fails if it leaves a deployment without a writable primary, a Sentinel quorum, slot coverage or all its shards.
  - doctor - A replica that is down, disconnected or unable to save is a warning. A primary that is loading its data is critical.
  - >-
    monitoring - ``RedisInstanceDown`` and ``RedisMemoryNearLimit`` are warnings. ``RedisNoPrimary`` also covers standalone instances
    and clusters. ``RedisSnapshotFailed`` and ``RedisAofFailing`` no longer fire for replicas or failed AOF rewrites.
fixed:
  - doctor - A suggested ``maxmemory`` is always above the memory in use.
  - doctor - Remedies no longer use an unguarded ``REPLICAOF`` or ``SENTINEL RESET``, or ``CLUSTER FORGET`` for a running node with slots.
