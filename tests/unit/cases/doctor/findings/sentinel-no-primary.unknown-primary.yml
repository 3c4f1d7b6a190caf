fires:
  have:
    redis1:
      sentinel:
        monitors:
          cache:
            primary: 192.0.2.99 6379
    redis2:
      sentinel:
        monitors:
          cache:
            primary: 192.0.2.99 6379
    redis3:
      sentinel:
        monitors:
          cache:
            primary: 192.0.2.99 6379
  findings:
    - redis1 SENTINEL_NO_PRIMARY
  finding:
    message: [cache, 192.0.2.99 6379]
    evidence: [192.0.2.99 6379]
    fix: redis-cli --askpass -p 26379 sentinel master cache
quiet:
  have:
    redis1:
      sentinel:
        monitors:
          cache:
            primary: 192.0.2.11 6379
