fires:
  have:
    redis2:
      redis:
        unit:
          enabled: disabled
  findings:
    - redis2 REDIS_NOT_ENABLED
  finding:
    message: [redis-server.service]
    evidence: [redis-server.service, disabled]
    fix: systemctl enable redis-server.service
quiet:
  have:
    redis2:
      redis:
        unit:
          enabled: enabled-runtime
