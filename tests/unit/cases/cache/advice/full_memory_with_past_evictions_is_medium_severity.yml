instance: {used_memory: 95, maxmemory: 100, evicted: 7}
advice: [memory_near_limit]
severity: medium
evidence:
  - [95 B, 100 B, 95.0 %, allkeys-lru]
  - [7, 0, 10.0 s]
