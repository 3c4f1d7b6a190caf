fires:
  have:
    redis1:
      sentinel:
        monitors:
          cache:
            replicas:
              192.0.2.99 6379:
                - slave
                - s_down
            sentinels:
              192.0.2.98 26379:
                - sentinel
  findings:
    - redis1 SENTINEL_STALE
  finding:
    evidence: [[replica, 192.0.2.99 6379, Sentinel, 192.0.2.98 26379]]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --tags redis_sentinel --limit redis1,redis2,redis3
quiet:
  have:
    redis1:
      sentinel:
        monitors:
          cache:
            replicas:
              192.0.2.13 6379:
                - slave
                - disconnected
