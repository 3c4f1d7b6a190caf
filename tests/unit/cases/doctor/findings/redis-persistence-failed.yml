fires:
  have:
    redis1:
      redis:
        info:
          aof_enabled: 1
          aof_last_bgrewrite_status: err
        later:
          aof_enabled: 1
          aof_last_bgrewrite_status: err
  findings:
    - redis1 REDIS_PERSISTENCE_FAILED
  finding:
    evidence: [[aof_last_bgrewrite_status, err]]
    fix: redis-cli --askpass bgrewriteaof
quiet:
  have:
    redis1:
      redis:
        info:
          aof_enabled: 1
        later:
          aof_enabled: 1
