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
