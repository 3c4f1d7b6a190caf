fires:
  have:
    watch1:
      app:
        sentinels:
          192.0.2.11:26379:
            connects: false
            why: timed out
            login: gone
            ms: gone
            names: gone
          192.0.2.12:26379:
            connects: false
            why: timed out
            login: gone
            ms: gone
            names: gone
          192.0.2.13:26379:
            connects: false
            why: timed out
            login: gone
            ms: gone
            names: gone
        redis:
          192.0.2.11 6379: gone
  findings:
    - watch1 env-no-sentinel
  finding:
    evidence: [['192.0.2.11:26379', timed out], ['192.0.2.12:26379', timed out], ['192.0.2.13:26379', timed out]]
    fix: nc -vz 192.0.2.11 26379
quiet:
  have:
    watch1:
      app:
        sentinels:
          192.0.2.11:26379:
            connects: false
            why: timed out
            login: gone
            ms: gone
            names: gone
          192.0.2.12:26379:
            connects: false
            why: timed out
            login: gone
            ms: gone
            names: gone
  findings:
    - watch1 env-sentinel-unreachable
