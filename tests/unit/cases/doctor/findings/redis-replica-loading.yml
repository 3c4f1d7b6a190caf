fires:
  have:
    redis3:
      redis:
        info:
          master_link_status: down
          master_sync_in_progress: 1
        later:
          master_link_status: down
          master_sync_in_progress: 1
  findings:
    - redis3 REDIS_REPLICA_LOADING
  finding:
    message: [redis3]
    evidence: [192.0.2.11 6379]
    fix: tail --lines 30 /var/log/redis/redis-server.log
quiet:
  have:
    redis3:
      redis:
        info:
          master_sync_in_progress: 0
        later:
          master_sync_in_progress: 0
