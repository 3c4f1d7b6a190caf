fires:
  have:
    watch1:
      app:
        sentinels:
          192.0.2.11:26379:
            login: refused
            reply: WRONGPASS invalid username-password pair
            primary: gone
          192.0.2.12:26379:
            login: refused
            reply: WRONGPASS invalid username-password pair
            primary: gone
          192.0.2.13:26379:
            login: refused
            reply: WRONGPASS invalid username-password pair
            primary: gone
        redis:
          192.0.2.11 6379: gone
  findings:
    - watch1 ENV_SENTINEL_PASSWORD_REFUSED
  finding:
    message: [REDIS_SENTINEL_PASSWORD]
    evidence:
      - ['192.0.2.11:26379', '192.0.2.12:26379', '192.0.2.13:26379']
      - WRONGPASS invalid username-password pair
    fix: ansible-playbook -i inventories/staging cistern.core.app_env --limit watch1
quiet:
  have:
    watch1:
      app:
        differs:
          - REDIS_SENTINEL_PASSWORD
        sentinels:
          192.0.2.11:26379:
            login: not needed
  findings:
    - watch1 ENV_DIFFERS
