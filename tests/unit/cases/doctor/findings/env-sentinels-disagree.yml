fires:
  have:
    watch1:
      app:
        sentinels:
          192.0.2.13:26379:
            primary: 192.0.2.12 6379
  findings:
    - watch1 ENV_SENTINELS_DISAGREE
  finding:
    evidence:
      - ['192.0.2.11:26379', 192.0.2.11 6379]
      - ['192.0.2.12:26379', 192.0.2.11 6379]
      - ['192.0.2.13:26379', 192.0.2.12 6379]
    fix: ansible-playbook -i inventories/staging cistern.core.app_env --limit watch1
quiet:
  have:
    watch1:
      app:
        sentinels:
          192.0.2.13:26379:
            connects: false
            error: timed out
            login: gone
            ms: gone
            primary: gone
  findings:
    - watch1 ENV_SENTINEL_UNREACHABLE
