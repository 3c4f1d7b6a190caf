fires:
  have:
    redis1:
      sentinel:
        monitors:
          cache:
            sentinels:
              192.0.2.13 26379: gone
  findings:
    - redis1 SENTINEL_UNKNOWN_PEER
  finding:
    message: [redis3]
    evidence: [1]
    fix: redis-cli --askpass -p 26379 sentinel sentinels cache
quiet:
  have:
    redis1:
      sentinel:
        monitors:
          cache:
            sentinels:
              192.0.2.13 26379:
                - sentinel
                - disconnected
