fires:
  have:
    redis1:
      redis:
        info:
          evicted_keys: 5000
        later:
          evicted_keys: 5040
  findings:
    - redis1 MEMORY_EVICTING
  finding:
    evidence:
      - [used_memory, 64mb]
      - [maxmemory, 256mb, 25.0 %]
      - [maxmemory-policy, allkeys-lru]
      - [1000, 1000]
      - [40, 1.0 s, 5040]
    fix: redis-cli --askpass config set maxmemory 512mb
quiet:
  have:
    redis1:
      redis:
        info:
          evicted_keys: 5000
        later:
          evicted_keys: 5000
