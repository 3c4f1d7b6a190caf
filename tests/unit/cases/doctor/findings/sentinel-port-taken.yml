fires:
  have:
    redis2:
      sentinel:
        sockets:
          - address: 192.0.2.12
            port: 26379
            pid: 7
            program: nc
        responds: false
        login: ''
        error: what answers is no Redis
        endpoints:
          127.0.0.1 26379:
            connects: false
            error: what answers is no Redis
          192.0.2.12 26379:
            connects: false
            error: what answers is no Redis
        monitors:
          cache: gone
  findings:
    - redis2 SENTINEL_PORT_TAKEN
  finding:
    message: [26379]
    evidence: [[nc, 7]]
    fix: ss --listening --tcp --numeric --processes 'sport = :26379'
# ss cannot always identify the process.
quiet:
  have:
    redis2:
      sentinel:
        sockets:
          - address: 192.0.2.12
            port: 26379
            pid: 0
            program: ''
