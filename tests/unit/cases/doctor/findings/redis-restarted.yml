fires:
  have:
    redis2:
      redis:
        unit:
          restarts: 3
          log:
            - segfault
  findings:
    - redis2 REDIS_RESTARTED
  finding:
    message: [redis-server.service]
    evidence: [3, segfault]
    fix: journalctl --unit redis-server.service --lines 100; systemctl reset-failed redis-server.service
quiet:
  have:
    redis2:
      redis:
        unit:
          restarts: 0
