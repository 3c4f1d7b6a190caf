fires:
  have:
    watch1:
      app:
        mode: '0644'
  findings:
    - watch1 ENV_OPEN
  finding:
    message: [/srv/app/.env]
    evidence: ['0644']
    fix: ansible-playbook -i inventories/staging cistern.core.app_env --limit watch1
quiet:
  have:
    watch1:
      app:
        mode: '0640'
