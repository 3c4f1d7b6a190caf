fires:
  want:
    groups: {redis_sentinel: [redis1, redis2]}
  have:
    redis3:
      sentinel: gone
    redis1:
      sentinel:
        monitors:
          cache:
            sentinels:
              192.0.2.13 26379: gone
    redis2:
      sentinel:
        monitors:
          cache:
            sentinels:
              192.0.2.13 26379: gone
    watch1:
      app:
        sentinels:
          192.0.2.13:26379: gone
  findings:
    - redis1 SENTINEL_TOO_FEW
  finding:
    message: [cache, 2]
    fix: ansible-playbook -i inventories/staging cistern.core.redis
quiet:
  have:
    redis1:
      sentinel:
        monitors:
          cache:
            quorum_reply: OK
