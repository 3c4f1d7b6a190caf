fires:
  have:
    redis1:
      machine:
        clock:
          # The host's clock is at 2100-01-01.
          now: 4102444800.0
    redis2:
      machine:
        clock:
          now: 4102444800.0
  findings:
    - redis1 advisories-old
  finding:
    fix: git pull
quiet:
  have:
    redis1:
      machine:
        clock:
          now: 1000000.0
