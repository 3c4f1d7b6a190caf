instance: {used_memory: 95, maxmemory: 100, evicted: 7, interval: {evicted: 2}}
advice: [memory_near_limit]
severity: high
evidence:
  - [95 B, 100 B, 95.0 %, allkeys-lru]
  - [7, 2, 10.0 s]
