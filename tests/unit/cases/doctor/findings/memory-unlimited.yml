fires:
  have:
    redis1:
      redis:
        info:
          maxmemory: 0
        later:
          maxmemory: 0
  findings:
    - redis1 MEMORY_UNLIMITED
  finding:
    message: [0]
    evidence: [[used_memory, 64mb], [maxmemory, 0], [maxmemory-policy, allkeys-lru], [1000, 1000]]
    fix: redis-cli --askpass config set maxmemory 128mb
quiet:
  have:
    redis1:
      redis:
        info:
          maxmemory: 134217728
        later:
          maxmemory: 134217728
