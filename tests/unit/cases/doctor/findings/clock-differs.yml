fires:
  have:
    redis2:
      clock:
        least: 4.0
        most: 5.0
  findings:
    - redis2 CLOCK_DIFFERS
  finding:
    message: [redis1]
    evidence: [3.5 s]
    fix: timedatectl set-ntp true || apt-get install systemd-timesyncd
# The measurement takes a second, so this difference is within its uncertainty.
quiet:
  have:
    redis2:
      clock:
        least: 0.9
        most: 2.5
