fires:
  have:
    redis1:
      redis:
        info:
          latest_fork_usec: 900000
        later:
          latest_fork_usec: 900000
  findings:
    - redis1 FORK_SLOW
  finding:
    evidence: [[latest_fork_usec, 0.9 s]]
    fix: cat /sys/kernel/mm/transparent_hugepage/enabled
quiet:
  have:
    redis1:
      redis:
        info:
          latest_fork_usec: 400000
        later:
          latest_fork_usec: 400000
