instance: {used_memory: 95, maxmemory: 100, policy: noeviction}
advice: [memory_near_limit]
severity: high
title: [redis1]
actions:
  - [maxmemory-policy, allkeys-lru]
  - [redis_config]
  - [cache_ttls]
  - []
