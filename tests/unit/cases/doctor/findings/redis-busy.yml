fires:
  have:
    redis2:
      redis:
        login: busy
        words: BUSY Redis is busy running a script.
        answers: false
        endpoints:
          127.0.0.1 6379:
            login: busy
          192.0.2.12 6379:
            login: busy
        info: gone
        later: gone
        config: gone
  findings:
    - redis2 redis-busy
  finding:
    severity: warning
    evidence: [BUSY Redis is busy running a script.]
    fix: redis-cli script kill
quiet:
  have:
    redis2:
      redis:
        words: BUSY
