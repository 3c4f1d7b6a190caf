fires:
  have:
    redis2:
      redis:
        unit:
          enabled: disabled
  findings:
    - redis2 redis-not-enabled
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
