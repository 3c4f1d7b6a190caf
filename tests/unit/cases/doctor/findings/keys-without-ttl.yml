fires:
  have:
    redis1:
      redis:
        info:
          db0: keys=1000,expires=300,avg_ttl=9
        later:
          db0: keys=1000,expires=300,avg_ttl=9
  findings:
    - redis1 KEYS_WITHOUT_TTL
  finding:
    evidence: [1000, [700, 70.0 %]]
    fix: redis-cli --askpass scan 0 count 20
quiet:
  have:
    redis1:
      redis:
        info:
          db0: keys=90,expires=0,avg_ttl=0
        later:
          db0: keys=90,expires=0,avg_ttl=0
