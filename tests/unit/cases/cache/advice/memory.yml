full_memory_with_current_evictions_is_high_severity:
  instance: {used_memory: 95, maxmemory: 100, evicted: 7, interval: {evicted: 2}}
  advice: [memory_near_limit]
  severity: high
  evidence:
    - [95 B, 100 B, 95.0 %, allkeys-lru]
    - [7, 2, 10.0 s]

full_memory_with_noeviction_is_high_severity:
  instance: {used_memory: 95, maxmemory: 100, policy: noeviction}
  advice: [memory_near_limit]
  severity: high
  title: [redis1]
  actions:
    - [maxmemory-policy, allkeys-lru]
    - [redis_config]
    - [cache_ttls]
    - []

full_memory_with_past_evictions_is_medium_severity:
  instance: {used_memory: 95, maxmemory: 100, evicted: 7}
  advice: [memory_near_limit]
  severity: medium
  evidence:
    - [95 B, 100 B, 95.0 %, allkeys-lru]
    - [7, 0, 10.0 s]

ignores_fragmentation_of_small_dataset:
  instance: {used_memory: 1000000, rss: 9000000, fragmentation: 9.0, maxmemory: 1000000000}
  advice: []

ignores_memory_usage_below_threshold:
  instance: {used_memory: 89, maxmemory: 100}
  advice: []

reports_high_client_buffer_memory:
  instance: {used_memory: 100000000, rss: 100000000, maxmemory: 1000000000, clients_memory: 30000000}
  advice: [connections]

reports_memory_fragmentation:
  instance: {used_memory: 100000000, rss: 180000000, fragmentation: 1.8, maxmemory: 1000000000}
  advice: [fragmentation]

reports_noeviction_policy:
  instance: {policy: noeviction}
  advice: [memory_policy]

reports_swapped_memory:
  instance: {used_memory: 100000000, rss: 50000000, fragmentation: 0.5, maxmemory: 1000000000}
  advice: [swapped]
  severity: high

reports_unlimited_maxmemory:
  instance: {maxmemory: 0}
  advice: [memory_unlimited]
