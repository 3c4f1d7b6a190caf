fires:
  have:
    redis1:
      redis:
        info:
          rdb_last_bgsave_status: err
        later:
          rdb_last_bgsave_status: err
  findings:
    - redis1 REDIS_DISK_ERROR
  finding:
    message: [MISCONF]
    evidence: [[rdb_last_bgsave_status, err], [rdb_changes_since_last_save, 3]]
    fix: tail --lines 20 /var/log/redis/redis-server.log; df --human-readable /var/lib/redis; redis-cli --askpass bgsave
quiet:
  have:
    redis1:
      redis:
        info:
          rdb_changes_since_last_save: 999999
        later:
          rdb_changes_since_last_save: 999999
