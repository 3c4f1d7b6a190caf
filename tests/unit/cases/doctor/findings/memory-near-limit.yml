fires:
  have:
    redis1:
      redis:
        info:
          used_memory: 251658240
          maxmemory_policy: volatile-lru
          db0: keys=1000,expires=0,avg_ttl=0
        later:
          used_memory: 251658240
          maxmemory_policy: volatile-lru
          db0: keys=1000,expires=0,avg_ttl=0
  findings:
    - redis1 MEMORY_NEAR_LIMIT
    - redis1 KEYS_WITHOUT_TTL
  finding:
    evidence:
      - [used_memory, 240mb]
      - [maxmemory, 256mb, 93.8 %]
      - [maxmemory-policy, volatile-lru]
      - [1000, 0]
    fix: redis-cli --askpass config set maxmemory 512mb
quiet:
  have:
    redis1:
      redis:
        info:
          used_memory: 251658240
          maxmemory_policy: volatile-lru
        later:
          used_memory: 251658240
          maxmemory_policy: volatile-lru
  findings:
    - redis1 MEMORY_AT_LIMIT
