fires:
  have:
    redis1:
      sentinel:
        monitors:
          cache:
            replicas:
              192.0.2.13 6379:
                - slave
                - s_down
  findings:
    - redis1 SENTINEL_REPLICA_UNREACHABLE
  finding:
    message: [redis3]
    evidence: [s_down]
    fix: redis-cli --askpass -p 26379 sentinel replicas cache
# The replica is stopped, which is reported instead.
quiet:
  have:
    redis1:
      sentinel:
        monitors:
          cache:
            replicas:
              192.0.2.13 6379:
                - slave
                - s_down
    redis3:
      redis:
        unit:
          active: inactive
          sub: dead
          pid: 0
        endpoints:
          127.0.0.1 6379:
            connects: false
            error: Connection refused
            login: gone
          192.0.2.13 6379:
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
    - redis3 REDIS_STOPPED
