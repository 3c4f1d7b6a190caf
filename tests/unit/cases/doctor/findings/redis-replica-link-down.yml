fires:
  have:
    redis3:
      redis:
        info:
          master_link_status: down
          master_link_down_since_seconds: 240
        later:
          master_link_status: down
          master_link_down_since_seconds: 240
  findings:
    - redis3 REDIS_REPLICA_LINK_DOWN
  finding:
    message: [redis1]
    evidence: [192.0.2.11 6379, 4 min, cistern.core.redis]
    fix: tail --lines 30 /var/log/redis/redis-server.log
# The primary is stopped, which is reported instead.
quiet:
  have:
    redis3:
      redis:
        info:
          master_link_status: down
        later:
          master_link_status: down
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
  findings:
    - redis1 REDIS_STOPPED
    - redis1 REDIS_PRIMARY_UNAVAILABLE
    - redis1 SENTINEL_NO_PRIMARY
