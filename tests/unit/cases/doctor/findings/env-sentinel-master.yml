fires:
  have:
    watch1:
      app:
        shown:
          REDIS_SENTINEL_MASTER: cash
        sentinels:
          192.0.2.11:26379:
            names: ''
          192.0.2.12:26379:
            names: ''
          192.0.2.13:26379:
            names: ''
        redis:
          192.0.2.11 6379: gone
  findings:
    - watch1 env-sentinel-master
  finding:
    message: [REDIS_SENTINEL_MASTER]
    evidence: [[REDIS_SENTINEL_MASTER, cash]]
    fix: ansible-playbook -i inventories/staging playbooks/app_env.yml --limit watch1
quiet:
  have:
    watch1:
      app:
        sentinels:
          192.0.2.11:26379:
            names: ''
