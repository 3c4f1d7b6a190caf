---
added:
  - >-
    A start guard prevents an empty or stale Redis primary from overwriting its replicas after a crash or at boot. The primary copies
    the newest replica's data or waits for a failover (``redis_start_guard_timeout``).
fixed:
  - A run no longer overwrites the data files of a stopped Redis member by starting it as a replica of a primary that lacks its data.
