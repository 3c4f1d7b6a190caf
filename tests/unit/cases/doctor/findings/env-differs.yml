fires:
  have:
    watch1:
      app:
        differs:
          - REDIS_PASSWORD
          - REDIS_SENTINELS
  findings:
    - watch1 ENV_DIFFERS
  finding:
    message: [/srv/app/.env]
    evidence:
      - [REDIS_PASSWORD, REDIS_SENTINELS]
      - [REDIS_SENTINELS, '192.0.2.11:26379', '192.0.2.12:26379', '192.0.2.13:26379']
    fix: ansible-playbook -i inventories/staging cistern.core.app_env --limit watch1
quiet:
  have:
    watch1:
      app:
        differs: []
