fires:
  have:
    redis2:
      sentinel:
        unit:
          active: inactive
          sub: dead
          pid: 0
          load: not-found
          enabled: ''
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
    - redis2 SENTINEL_MISSING
  finding:
    evidence: [redis-sentinel.service]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
quiet:
  have:
    redis2:
      sentinel:
        unit:
          load: masked
