fires:
  have:
    redis1:
      redis:
        info:
          min_slaves_good_slaves: 0
        later:
          min_slaves_good_slaves: 0
  findings:
    - redis1 REDIS_TOO_FEW_REPLICAS
  finding:
    message: [redis1, 0, min-replicas-to-write, 1]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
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
