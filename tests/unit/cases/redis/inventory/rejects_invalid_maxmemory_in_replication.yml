common: {redis_mode: replication}
hosts:
  a: {machine: 10.0.0.1, says: {redis_host_config: {maxmemory: much}}}
  b: {machine: 10.0.0.2}
errors:
  - [VAR_INVALID_SIZE, maxmemory, redis_host_config, 256mb, much, '[a]']
  - [REDIS_MAXMEMORY_MISMATCH, cache, maxmemory, [b, 256 MiB, a]]
