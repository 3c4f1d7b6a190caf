fires:
  have:
    redis1:
      redis:
        latency:
          fork:
            max_ms: 250
            seconds_ago: 300
  findings:
    - redis1 LATENCY_EVENTS
  finding:
    evidence: [[fork, 250 ms, 5 min]]
    fix: redis-cli --askpass latency doctor
quiet:
  have:
    redis1:
      redis:
        latency:
          command:
            max_ms: 60
            seconds_ago: 300
