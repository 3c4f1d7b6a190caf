fires:
  have:
    redis1:
      redis:
        info:
          used_memory: 267386880
          maxmemory_policy: noeviction
        later:
          used_memory: 267386880
          maxmemory_policy: noeviction
  findings:
    - redis1 REDIS_OUT_OF_MEMORY
  finding:
    evidence:
      - [used_memory, 255mb]
      - [maxmemory, 256mb, 99.6 %]
      - [maxmemory-policy, noeviction]
      - [1000, 1000]
    fix: redis-cli --askpass config set maxmemory 512mb
quiet:
  have:
    redis1:
      redis:
        info:
          used_memory: 267386880
          maxmemory_policy: allkeys-lru
        later:
          used_memory: 267386880
          maxmemory_policy: allkeys-lru
  findings:
    - redis1 MEMORY_AT_LIMIT
