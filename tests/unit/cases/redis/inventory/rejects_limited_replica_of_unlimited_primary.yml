common: {redis_mode: replication}
hosts:
  a: {machine: 10.0.0.1, says: {redis_host_config: {maxmemory: 0}}}
  b: {machine: 10.0.0.2, says: {redis_host_config: {maxmemory: 4gb}}}
errors:
  - [REDIS_MAXMEMORY_MISMATCH, cache, maxmemory, [b, 4096 MiB, a]]
