fires:
  have:
    redis1:
      redis:
        later:
          used_cpu_user: 1.96
  findings:
    - redis1 CPU_BUSY
  finding:
    evidence: [[96.0 %, 1.0 s]]
    fix: redis-cli --askpass info commandstats
quiet:
  have:
    redis1:
      redis:
        later:
          used_cpu_user: 1.5
