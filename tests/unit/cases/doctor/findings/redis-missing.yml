fires:
  have:
    redis2:
      redis:
        unit:
          active: inactive
          sub: dead
          pid: 0
          load: not-found
          enabled: ''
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
    - redis2 REDIS_MISSING
  finding:
    severity: warning
    evidence: [redis-server.service]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
quiet:
  have:
    redis2:
      redis:
        unit:
          load: masked
