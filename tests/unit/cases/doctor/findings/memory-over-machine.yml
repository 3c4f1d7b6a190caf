fires:
  have:
    redis1:
      redis:
        info:
          maxmemory: 5368709120
        later:
          maxmemory: 5368709120
  findings:
    - redis1 MEMORY_OVER_MACHINE
  finding:
    evidence: [[maxmemory, 5120mb], 4096mb]
    fix: redis-cli --askpass config set maxmemory 3072mb
quiet:
  have:
    redis1:
      redis:
        info:
          maxmemory: 3221225472
        later:
          maxmemory: 3221225472
