fires:
  have:
    redis2:
      redis:
        unit:
          replaced: its program
  findings:
    - redis2 REDIS_RESTART_PENDING
  finding:
    evidence: [7.0.15, 7.0.15]
    fix: ansible-playbook -i inventories/staging cistern.core.redis_restart -e cistern_target=cache
quiet:
  have:
    redis2:
      redis:
        installed: ''
