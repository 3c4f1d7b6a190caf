fires:
  have:
    redis3:
      sentinel:
        monitors:
          cache:
            has_quorum: false
            quorum_reply: NOQUORUM 1 usable Sentinels.
            flags:
              - master
              - s_down
            sentinels:
              192.0.2.11 26379:
                - sentinel
                - s_down
              192.0.2.12 26379:
                - sentinel
                - s_down
  findings:
    - redis3 SENTINEL_ISOLATED
  finding:
    message: [cache]
    evidence: [NOQUORUM 1 usable Sentinels.]
    fix: timeout -v 5 bash -c 'true </dev/tcp/$0/$1 && echo open' 192.0.2.11 26379
quiet:
  have:
    redis3:
      sentinel:
        monitors:
          cache:
            flags:
              - master
