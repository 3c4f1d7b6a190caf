fires:
  have:
    watch1:
      app:
        invalid_lines:
          - 3
          - 9
  findings:
    - watch1 ENV_UNREADABLE
  finding:
    message: [/srv/app/.env]
    evidence: [[3, 9]]
    fix: ansible-playbook -i inventories/staging cistern.core.app_env --limit watch1
quiet:
  have:
    watch1:
      app:
        invalid_lines: []
