fires:
  have:
    redis2:
      redis:
        login: busy
        reply: BUSY Redis is busy running a script.
        responds: false
        endpoints:
          127.0.0.1 6379:
            login: busy
          192.0.2.12 6379:
            login: busy
        info: gone
        later: gone
        config: gone
  findings:
    - redis2 REDIS_BUSY
  finding:
    severity: warning
    evidence: [BUSY Redis is busy running a script.]
    fix: redis-cli --askpass script kill
quiet:
  have:
    redis2:
      redis:
        reply: BUSY
