fires:
  have:
    redis2:
      sentinel:
        unit:
          restarts: 3
          log:
            - segfault
  findings:
    - redis2 SENTINEL_RESTARTED
  finding:
    message: [redis-sentinel.service]
    evidence: [3, segfault]
    fix: journalctl --unit redis-sentinel.service --lines 100; systemctl reset-failed redis-sentinel.service
quiet:
  have:
    redis2:
      sentinel:
        unit:
          restarts: 0
