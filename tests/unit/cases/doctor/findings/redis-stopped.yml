fires:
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
  finding:
    severity: warning
    message: [redis-server.service]
    evidence: [redis-server.service, [inactive, dead]]
    fix: systemctl start redis-server.service
quiet:
  have:
    redis2:
      redis:
        unit:
          active: active
          sub: running
