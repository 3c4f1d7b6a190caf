fires:
  have:
    redis3:
      sentinel:
        monitors:
          cache:
            quorum: 1
  findings:
    - redis3 SENTINEL_QUORUM_DIFFERS
  finding:
    message: [cache, redis3]
    evidence: [[redis1, 2], [redis2, 2], [redis3, 1], 2]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --tags redis_sentinel
quiet:
  want:
    hosts:
      redis1: {redis_sentinel_quorum: 3}
  have:
    redis1:
      sentinel:
        monitors:
          cache:
            quorum: 3
    redis2:
      sentinel:
        monitors:
          cache:
            quorum: 3
    redis3:
      sentinel:
        monitors:
          cache:
            quorum: 3
