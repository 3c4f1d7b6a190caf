fires:
  have:
    redis1:
      redis:
        info:
          keyspace_hits: 4000
          keyspace_misses: 6000
          expired_keys: 50000
          cmdstat_del: calls=12,usec=9
        later:
          keyspace_hits: 4000
          keyspace_misses: 6000
          expired_keys: 50000
          cmdstat_del: calls=12,usec=9
  findings:
    - redis1 HIT_RATE_LOW
  finding:
    evidence: [[40.0 %, 10000], 0, 50000, [12, UNLINK]]
    fix: redis-cli --askpass info stats
# There are too few lookups for a meaningful hit rate.
quiet:
  have:
    redis1:
      redis:
        info:
          keyspace_hits: 10
          keyspace_misses: 600
        later:
          keyspace_hits: 10
          keyspace_misses: 600
