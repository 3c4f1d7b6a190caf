fires:
  have:
    redis1:
      redis:
        info:
          min_slaves_good_slaves: 0
        later:
          min_slaves_good_slaves: 0
  findings:
    - redis1 replication-min-replicas
  finding:
    message: [NOREPLICAS]
    evidence: [[min-replicas-to-write, 1], 0]
    fix: redis-cli info replication
quiet:
  have:
    redis1:
      redis:
        info:
          min_slaves_good_slaves: 0
        later:
          min_slaves_good_slaves: 0
        config:
          min-replicas-to-write: '0'
