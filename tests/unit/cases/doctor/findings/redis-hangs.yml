fires:
  have:
    redis2:
      redis:
        answers: false
        login: ''
        why: no answer in time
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
    - redis2 redis-hangs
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
            why: Connection refused
            login: gone
          192.0.2.12 6379:
            connects: false
            why: Connection refused
            login: gone
        answers: false
        login: ''
        why: Connection refused
        sockets: []
        info: gone
        later: gone
        config: gone
  findings:
    - redis2 redis-stopped
