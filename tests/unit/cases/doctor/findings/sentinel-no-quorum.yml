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
    redis1:
      sentinel:
        monitors:
          cache:
            has_quorum: false
            quorum_reply: NOQUORUM 1 usable Sentinels.
            sentinels:
              192.0.2.12 26379:
                - sentinel
                - s_down
              192.0.2.13 26379:
                - sentinel
                - s_down
  findings:
    - redis1 SENTINEL_NO_QUORUM
    - redis2 SENTINEL_STOPPED
    - redis3 SENTINEL_STOPPED
  finding:
    message: [cache]
    evidence: [[1, 3], 2, NOQUORUM 1 usable Sentinels.]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --tags redis_sentinel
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
