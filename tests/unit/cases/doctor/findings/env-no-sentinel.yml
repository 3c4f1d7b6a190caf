fires:
  have:
    watch1:
      app:
        sentinels:
          192.0.2.11:26379:
            connects: false
            error: timed out
            login: gone
            ms: gone
            primary: gone
          192.0.2.12:26379:
            connects: false
            error: timed out
            login: gone
            ms: gone
            primary: gone
          192.0.2.13:26379:
            connects: false
            error: timed out
            login: gone
            ms: gone
            primary: gone
        redis:
          192.0.2.11 6379: gone
  findings:
    - watch1 ENV_NO_SENTINEL
  finding:
    evidence: [['192.0.2.11:26379', timed out], ['192.0.2.12:26379', timed out], ['192.0.2.13:26379', timed out]]
    fix: timeout -v 5 bash -c 'true </dev/tcp/$0/$1 && echo open' 192.0.2.11 26379
quiet:
  have:
    watch1:
      app:
        sentinels:
          192.0.2.11:26379:
            connects: false
            error: timed out
            login: gone
            ms: gone
            primary: gone
          192.0.2.12:26379:
            connects: false
            error: timed out
            login: gone
            ms: gone
            primary: gone
  findings:
    - watch1 ENV_SENTINEL_UNREACHABLE
