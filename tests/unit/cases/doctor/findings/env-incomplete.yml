fires:
  have:
    watch1:
      app:
        missing:
          - REDIS_SENTINEL_PASSWORD
  findings:
    - watch1 ENV_INCOMPLETE
  finding:
    message: [/srv/app/.env]
    evidence: [REDIS_SENTINEL_PASSWORD]
    fix: ansible-playbook -i inventories/staging cistern.core.app_env --limit watch1
quiet:
  have:
    watch1:
      app:
        missing: []
