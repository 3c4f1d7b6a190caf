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
    - redis1 sentinel-failover
  finding:
    message: [cache]
    fix: redis-cli -p 26379 sentinel master cache
quiet:
  have:
    redis1:
      sentinel:
        monitors:
          cache:
            flags:
              - master
