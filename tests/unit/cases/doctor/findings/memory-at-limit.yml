fires:
  have:
    redis1:
      redis:
        info:
          used_memory: 251658240
        later:
          used_memory: 251658240
  findings:
    - redis1 MEMORY_AT_LIMIT
  finding:
    evidence:
      - [used_memory, 240mb]
      - [maxmemory, 256mb, 93.8 %]
      - [maxmemory-policy, allkeys-lru]
      - [1000, 1000]
    fix: redis-cli --askpass config set maxmemory 512mb
quiet:
  have:
    redis1:
      redis:
        info:
          used_memory: 209715200
        later:
          used_memory: 209715200
