fires:
  have:
    watch1:
      app:
        sentinels:
          192.0.2.13:26379:
            connects: false
            error: timed out
            login: gone
            ms: gone
            primary: gone
  findings:
    - watch1 ENV_SENTINEL_UNREACHABLE
  finding:
    message: ['192.0.2.13:26379']
    evidence: [['192.0.2.13:26379', timed out]]
    fix: timeout -v 5 bash -c 'true </dev/tcp/$0/$1 && echo open' 192.0.2.13 26379
# The Sentinel is stopped, which is reported instead.
quiet:
  have:
    watch1:
      app:
        sentinels:
          192.0.2.13:26379:
            connects: false
            error: timed out
            login: gone
            ms: gone
            primary: gone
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
  findings:
    - redis3 SENTINEL_STOPPED
