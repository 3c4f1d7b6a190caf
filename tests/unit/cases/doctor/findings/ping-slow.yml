fires:
  have:
    redis1:
      redis:
        ping_ms: 25.0
  findings:
    - redis1 PING_SLOW
  finding:
    evidence: [25.0 ms]
    fix: redis-cli --intrinsic-latency 10
quiet:
  have:
    redis1:
      redis:
        ping_ms: 9.0
