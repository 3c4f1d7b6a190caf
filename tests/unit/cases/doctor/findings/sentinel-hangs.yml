fires:
  have:
    redis2:
      sentinel:
        responds: false
        login: ''
        error: no answer in time
        endpoints:
          127.0.0.1 26379:
            connects: true
            login: ''
          192.0.2.12 26379:
            connects: true
            login: ''
        monitors:
          cache: gone
  findings:
    - redis2 SENTINEL_HANGS
  finding:
    evidence: [no answer in time]
    fix: journalctl --unit redis-sentinel.service --lines 50
quiet:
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
