fires:
  have:
    watch1:
      app:
        shown:
          REDIS_SENTINEL_MASTER: cash
        sentinels:
          192.0.2.11:26379:
            primary: ''
          192.0.2.12:26379:
            primary: ''
          192.0.2.13:26379:
            primary: ''
        redis:
          192.0.2.11 6379: gone
  findings:
    - watch1 ENV_SENTINEL_MASTER
  finding:
    message: [REDIS_SENTINEL_MASTER]
    evidence: [[REDIS_SENTINEL_MASTER, cash]]
    fix: ansible-playbook -i inventories/staging cistern.core.app_env --limit watch1
quiet:
  have:
    watch1:
      app:
        sentinels:
          192.0.2.11:26379:
            primary: ''
