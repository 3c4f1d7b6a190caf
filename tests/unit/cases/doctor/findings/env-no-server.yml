fires:
  have:
    watch1:
      app:
        kind: none
        url: ''
        sentinels:
          192.0.2.11:26379: gone
          192.0.2.12:26379: gone
          192.0.2.13:26379: gone
        redis:
          192.0.2.11 6379: gone
  findings:
    - watch1 ENV_NO_SERVER
  finding:
    message: [REDIS_URL]
    fix: ansible-playbook -i inventories/staging cistern.core.app_env --limit watch1
quiet:
  have:
    watch1:
      app:
        kind: server
        url: redis://192.0.2.11:6379/0
        sentinels:
          192.0.2.11:26379: gone
          192.0.2.12:26379: gone
          192.0.2.13:26379: gone
