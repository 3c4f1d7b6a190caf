fires:
  have:
    redis2:
      redis:
        sockets:
          - address: 127.0.0.1
            port: 6379
            pid: 100
            program: redis-server
        endpoints:
          192.0.2.12 6379:
            connects: false
            error: Connection refused
            login: gone
  findings:
    - redis2 REDIS_NOT_LISTENING
  finding:
    severity: warning
    message: [192.0.2.12, 6379]
    evidence: [[127.0.0.1, 6379]]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
quiet:
  have:
    redis2:
      redis:
        sockets:
          - address: '*'
            port: 6379
            pid: 100
            program: redis-server
