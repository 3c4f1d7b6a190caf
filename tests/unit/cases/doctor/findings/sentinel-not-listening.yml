fires:
  have:
    redis2:
      sentinel:
        sockets:
          - address: 127.0.0.1
            port: 26379
            pid: 100
            program: redis-sentinel
        endpoints:
          192.0.2.12 26379:
            connects: false
            error: Connection refused
            login: gone
  findings:
    - redis2 SENTINEL_NOT_LISTENING
  finding:
    message: [192.0.2.12, 26379]
    evidence: [[127.0.0.1, 26379]]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
quiet:
  have:
    redis2:
      sentinel:
        sockets:
          - address: '*'
            port: 26379
            pid: 100
            program: redis-sentinel
