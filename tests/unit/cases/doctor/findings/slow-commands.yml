fires:
  have:
    redis1:
      redis:
        slow:
          - ms: 350.2
            seconds_ago: 60
            command: KEYS
          - ms: 12.0
            seconds_ago: 90
            command: HGETALL
  findings:
    - redis1 SLOW_COMMANDS
  finding:
    evidence: [[KEYS, 350 ms, 60.0 s]]
    fix: redis-cli --askpass slowlog get 10
quiet:
  have:
    redis1:
      redis:
        slow:
          - ms: 12.0
            seconds_ago: 90
            command: HGETALL
