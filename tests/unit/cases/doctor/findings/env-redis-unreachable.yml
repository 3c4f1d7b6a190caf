fires:
  have:
    watch1:
      app:
        redis:
          192.0.2.11 6379:
            connects: false
            error: Connection refused
            login: gone
            ms: gone
            role: gone
  findings:
    - watch1 ENV_REDIS_UNREACHABLE
  finding:
    message: [192.0.2.11 6379]
    evidence: [Connection refused]
    fix: timeout -v 5 bash -c 'true </dev/tcp/$0/$1 && echo open' 192.0.2.11 6379
# The server is stopped, which is reported instead.
quiet:
  have:
    watch1:
      app:
        redis:
          192.0.2.11 6379:
            connects: false
            error: Connection refused
            login: gone
            ms: gone
            role: gone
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
