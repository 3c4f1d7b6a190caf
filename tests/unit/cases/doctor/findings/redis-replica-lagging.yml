fires:
  have:
    redis1:
      redis:
        later:
          master_repl_offset: 9000000
    redis2:
      redis:
        later:
          slave_repl_offset: 9000000
  findings:
    - redis3 REDIS_REPLICA_LAGGING
  finding:
    message: [redis1]
    evidence: [8.6 MiB, 1 s]
    fix: tail --lines 30 /var/log/redis/redis-server.log
quiet:
  have:
    redis3:
      redis:
        info:
          slave_repl_offset: 4000
        later:
          slave_repl_offset: 4000
