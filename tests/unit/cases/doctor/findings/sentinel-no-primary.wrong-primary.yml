fires:
  have:
    redis1:
      sentinel:
        monitors:
          cache:
            primary: 192.0.2.12 6379
    redis2:
      sentinel:
        monitors:
          cache:
            primary: 192.0.2.12 6379
    redis3:
      sentinel:
        monitors:
          cache:
            primary: 192.0.2.12 6379
  findings:
    - redis1 SENTINEL_NO_PRIMARY
  finding:
    message: [cache, redis2]
    evidence: [redis2]
    fix: redis-cli --askpass -p 26379 sentinel master cache
quiet:
  have:
    redis1:
      redis:
        info:
          redis_version: 7.0.15
        later:
          redis_version: 7.0.15
      sentinel:
        monitors:
          cache:
            primary: 192.0.2.11 6379
    redis2:
      redis:
        info:
          redis_version: 7.0.15
        later:
          redis_version: 7.0.15
      sentinel:
        monitors:
          cache:
            primary: 192.0.2.11 6379
    redis3:
      redis:
        info:
          redis_version: 7.0.15
        later:
          redis_version: 7.0.15
      sentinel:
        monitors:
          cache:
            primary: 192.0.2.11 6379
