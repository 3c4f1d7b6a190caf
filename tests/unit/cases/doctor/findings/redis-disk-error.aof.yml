fires:
  have:
    redis1:
      redis:
        info:
          aof_enabled: 1
          aof_last_write_status: err
        later:
          aof_enabled: 1
          aof_last_write_status: err
  findings:
    - redis1 REDIS_DISK_ERROR
  finding:
    evidence: [[aof_last_write_status, err]]
    fix: tail --lines 20 /var/log/redis/redis-server.log; df --human-readable /var/lib/redis
quiet:
  have:
    redis1:
      redis:
        info:
          aof_enabled: 0
          aof_last_write_status: err
        later:
          aof_enabled: 0
          aof_last_write_status: err
