fires:
  have:
    redis1:
      sentinel:
        monitors:
          cache:
            flags:
              - master
              - failover_in_progress
  findings:
    - redis1 SENTINEL_FAILOVER_IN_PROGRESS
    - redis1 SENTINEL_NO_PRIMARY
  finding:
    message: [cache]
    fix: redis-cli --askpass -p 26379 sentinel master cache
quiet:
  have:
    redis1:
      sentinel:
        monitors:
          cache:
            flags:
              - master
