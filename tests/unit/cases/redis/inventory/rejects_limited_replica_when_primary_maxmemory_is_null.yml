common: {redis_mode: replication}
hosts:
  a: {machine: 10.0.0.1, says: {redis_host_config: {maxmemory: null}}}
  b: {machine: 10.0.0.2}
errors:
  - [REDIS_MAXMEMORY_MISMATCH, cache, maxmemory, [b, 256 MiB, a]]
