common: {redis_mode: replication, redis_group_config: {maxmemory: 512mb}}
hosts:
  a: {machine: 10.0.0.1}
  b: {machine: 10.0.0.2, says: {redis_host_config: {maxmemory: 256mb}}}
errors:
  - [REDIS_MAXMEMORY_MISMATCH, cache, maxmemory, [b, 256 MiB, a, 512]]
