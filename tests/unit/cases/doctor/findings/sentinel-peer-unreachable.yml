fires:
  have:
    redis1:
      sentinel:
        monitors:
          cache:
            sentinels:
              192.0.2.13 26379:
                - sentinel
                - s_down
  findings:
    - redis1 SENTINEL_PEER_UNREACHABLE
  finding:
    message: [redis3]
    evidence: [s_down]
    fix: redis-cli --askpass -p 26379 sentinel sentinels cache
quiet:
  have:
    redis1:
      sentinel:
        monitors:
          cache:
            sentinels:
              192.0.2.13 26379:
                - sentinel
                - s_down
    redis3:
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
          192.0.2.13 26379:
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
    - redis3 SENTINEL_STOPPED
