---
changed:
  - >-
    After a failed Redis restore, a run or `redis_restart` no longer allows writes again. Finish the restore, or pass
    `-e cistern_confirm=reopen:<deployment>`.
fixed:
  - A run repairs a `sentinel.conf` that lists a replica or another Sentinel twice, with which Sentinel does not start.
