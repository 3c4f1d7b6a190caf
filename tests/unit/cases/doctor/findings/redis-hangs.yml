fires:
  have:
    redis2:
      redis:
        responds: false
        login: ''
        error: no answer in time
        endpoints:
          127.0.0.1 6379:
            connects: true
            login: ''
          192.0.2.12 6379:
            connects: true
            login: ''
        info: gone
        later: gone
        config: gone
  findings:
    - redis2 REDIS_HANGS
  finding:
    severity: warning
    evidence: [no answer in time]
    fix: journalctl --unit redis-server.service --lines 50
quiet:
  have:
    redis2:
      redis:
        unit:
          active: inactive
          sub: dead
          pid: 0
        endpoints:
          127.0.0.1 6379:
            connects: false
            error: Connection refused
            login: gone
          192.0.2.12 6379:
            connects: false
            error: Connection refused
            login: gone
        responds: false
        login: ''
        error: Connection refused
        sockets: []
        info: gone
        later: gone
        config: gone
  findings:
    - redis2 REDIS_STOPPED
