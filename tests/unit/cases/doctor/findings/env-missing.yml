fires:
  have:
    watch1:
      app:
        exists: false
        mode: gone
        invalid_lines: gone
        missing: gone
        differs: gone
        kind: gone
        shown: gone
        url: gone
        sentinels: gone
        redis: gone
        replicas: gone
        database: gone
        error: No such file or directory
  findings:
    - watch1 ENV_MISSING
  finding:
    message: [/srv/app/.env]
    evidence: [No such file or directory]
    fix: ansible-playbook -i inventories/staging cistern.core.app_env --limit watch1
quiet:
  have:
    watch1:
      app:
        mode: '0400'
