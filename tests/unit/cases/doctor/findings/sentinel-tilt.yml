fires:
  have:
    redis1:
      sentinel:
        tilt: true
  findings:
    - redis1 SENTINEL_TILT
  finding:
    fix: redis-cli --askpass -p 26379 info sentinel
quiet:
  have:
    redis1:
      sentinel:
        tilt: false
