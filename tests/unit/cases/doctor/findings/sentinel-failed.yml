fires:
  have:
    redis2:
      sentinel:
        unit:
          active: failed
          sub: failed
          pid: 0
          result: exit-code
          log:
            - '*** FATAL CONFIG FILE ERROR (Redis 7.0.15) ***'
            - Reading the configuration file, at line 9
            - requirepass (hidden)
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
    - redis2 SENTINEL_FAILED
  finding:
    message: [redis-sentinel.service]
    evidence:
      - redis-sentinel.service
      - [failed, failed]
      - exit-code
      - ['*** FATAL CONFIG FILE ERROR (Redis 7.0.15) ***', 'Reading the configuration file, at line 9', requirepass (hidden)]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
quiet:
  have:
    redis2:
      sentinel:
        unit:
          active: reloading
          sub: reload
