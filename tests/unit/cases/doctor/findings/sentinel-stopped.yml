fires:
  have:
    redis2:
      sentinel:
        unit:
          active: inactive
          sub: dead
          pid: 0
        endpoints:
          127.0.0.1 26379:
            connects: false
            error: Connection refused
            login: gone
          192.0.2.12 26379:
            connects: false
            error: Connection refused
            login: gone
        responds: false
        login: ''
        error: Connection refused
        sockets: []
        monitors:
          cache: gone
  findings:
    - redis2 SENTINEL_STOPPED
  finding:
    message: [redis-sentinel.service]
    evidence: [redis-sentinel.service, [inactive, dead]]
    fix: systemctl start redis-sentinel.service
quiet:
  have:
    redis2:
      sentinel:
        unit:
          active: active
          sub: running
