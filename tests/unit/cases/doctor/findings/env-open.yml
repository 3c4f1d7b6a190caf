fires:
  have:
    watch1:
      app:
        mode: '0644'
  findings:
    - watch1 env-open
  finding:
    message: [/srv/app/.env]
    evidence: ['0644']
    fix: chmod o= /srv/app/.env
quiet:
  have:
    watch1:
      app:
        mode: '0640'
