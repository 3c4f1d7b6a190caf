fires:
  have:
    redis2:
      redis:
        updates:
          redis-server: {version: '5:7.0.15-1', offered: '6:8.10.1-1rl1', security: false, hold: false}
  findings:
    - redis2 REDIS_UPGRADE_AVAILABLE
  finding:
    evidence: [[redis-server, '5:7.0.15-1', '6:8.10.1-1rl1']]
    fix: ansible-playbook -i inventories/staging cistern.core.redis_upgrade -e cistern_target=cache -e redis_version=8.10
quiet:
  have:
    redis2:
      redis:
        updates: {}
