---
before_upgrade:
  - >-
    With `appendonly`, set `maxmemory-policy` in the inventory. Until then, `site`, `redis` and `validate` stop with `REDIS_EVICTION_POLICY_MISSING`, and
    a run prints the line that keeps the server's behaviour. The default, `allkeys-lru`, evicts keys at `maxmemory`; `noeviction` keeps them.
changed_defaults:
  - >-
    The Cluster bus is restricted to the members whatever the value of `cistern_firewall`; `false` used to open it. Run without `--limit` once.
    The run installs nftables. If the nodes' source addresses vary, list their networks in `firewall_source_addresses` first.
changed:
  - >-
    After a failed Redis restore, a run or `redis_restart` no longer allows writes again. Finish the restore, or pass
    `-e cistern_confirm=reopen:<deployment>`.
  - >-
    `redis_promote` needs a confirmation if it can only pause the source and the source has replicas, to which Sentinels could fail over.
fixed:
  - After you delete a member from the inventory, the messages lead to `redis_remove`.
  - A source that `redis_promote` can only pause stays paused. It used to acknowledge the waiting writes after an hour, and they were lost.
  - "`FILE_NEEDED_AT_START` and `REDIS_DATA_INACCESSIBLE` name the owner and mode, and print the command that repairs a server's own files."
  - A server or Sentinel with a relative `logfile` can be adopted. The first run moves its log to `/var/log/redis`.
  - A run repairs a `sentinel.conf` that lists a replica or another Sentinel twice, with which Sentinel does not start.
