fires:
  have:
    redis3:
      sentinel:
        monitors:
          cache:
            primary: 192.0.2.12 6379
  findings:
    - redis1 SENTINEL_NO_PRIMARY
  finding:
    message: [cache]
    evidence: [[redis1, redis1], [redis2, redis1], [redis3, redis2]]
    fix: redis-cli --askpass -p 26379 sentinel get-master-addr-by-name cache
# The Sentinel that disagrees has no quorum.
quiet:
  have:
    redis3:
      sentinel:
        monitors:
          cache:
            primary: 192.0.2.12 6379
            has_quorum: false
            quorum_reply: NOQUORUM 1 usable Sentinels.
  findings:
    - redis3 SENTINEL_ISOLATED
