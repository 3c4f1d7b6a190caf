fires:
  have:
    redis2:
      sentinel:
        monitors:
          cache:
            flags:
              - master
              - s_down
              - o_down
    redis3:
      sentinel:
        monitors:
          cache:
            flags:
              - master
              - s_down
              - o_down
  findings:
    - redis1 SENTINEL_PRIMARY_UNREACHABLE
  finding:
    message: [cache, redis1]
    evidence: [[o_down, s_down]]
    fix: redis-cli --askpass -p 26379 sentinel master cache
# The primary is stopped, which is reported instead.
quiet:
  have:
    redis1:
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
          192.0.2.11 6379:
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
    redis2:
      sentinel:
        monitors:
          cache:
            flags:
              - master
              - s_down
              - o_down
  findings:
    - redis1 REDIS_STOPPED
    - redis1 REDIS_PRIMARY_UNAVAILABLE
    - redis1 SENTINEL_NO_PRIMARY
