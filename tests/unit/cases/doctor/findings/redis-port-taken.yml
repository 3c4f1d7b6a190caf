fires:
  have:
    redis2:
      redis:
        sockets:
          - address: 192.0.2.12
            port: 6379
            pid: 7
            program: nc
        responds: false
        login: ''
        error: what answers is no Redis
        endpoints:
          127.0.0.1 6379:
            connects: false
            error: what answers is no Redis
          192.0.2.12 6379:
            connects: false
            error: what answers is no Redis
        info: gone
        later: gone
        config: gone
  findings:
    - redis2 REDIS_PORT_TAKEN
  finding:
    severity: warning
    message: [6379]
    evidence: [[nc, 7]]
    fix: ss --listening --tcp --numeric --processes 'sport = :6379'
# ss cannot always identify the process.
quiet:
  have:
    redis2:
      redis:
        sockets:
          - address: 192.0.2.12
            port: 6379
            pid: 0
            program: ''
