fires:
  have:
    redis2:
      sentinel:
        unit:
          replaced: its library libssl.so.3
  findings:
    - redis2 SENTINEL_RESTART_PENDING
  finding:
    message: [libssl.so.3]
    evidence: [7.0.15, 7.0.15]
    fix: systemctl restart redis-sentinel.service
quiet:
  have:
    redis2:
      sentinel:
        installed: ''
