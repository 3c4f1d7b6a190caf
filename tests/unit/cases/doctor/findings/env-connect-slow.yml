fires:
  have:
    watch1:
      app:
        redis:
          192.0.2.11 6379:
            ms: 80.0
  findings:
    - watch1 ENV_CONNECT_SLOW
  finding:
    evidence: [[192.0.2.11 6379, 80.0 ms]]
    fix: ping -c 5 192.0.2.11
quiet:
  have:
    watch1:
      app:
        redis:
          192.0.2.11 6379:
            ms: 30.0
