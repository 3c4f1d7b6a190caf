fires:
  have:
    redis3:
      redis:
        info:
          master_host: 192.0.2.12
        later:
          master_host: 192.0.2.12
  findings:
    - redis3 REDIS_REPLICA_DETACHED
  finding:
    message: [redis2]
    evidence: [192.0.2.12 6379]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
quiet:
  have:
    redis3:
      redis:
        info:
          master_host: 192.0.2.11
        later:
          master_host: 192.0.2.11
