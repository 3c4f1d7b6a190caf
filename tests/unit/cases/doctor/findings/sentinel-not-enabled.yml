fires:
  have:
    redis2:
      sentinel:
        unit:
          enabled: disabled
  findings:
    - redis2 SENTINEL_NOT_ENABLED
  finding:
    message: [redis-sentinel.service]
    evidence: [redis-sentinel.service, disabled]
    fix: systemctl enable redis-sentinel.service
quiet:
  have:
    redis2:
      sentinel:
        unit:
          enabled: enabled-runtime
