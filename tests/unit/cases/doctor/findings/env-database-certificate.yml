fires:
  have:
    watch1:
      app:
        database:
          tls: refused
          login: ''
          error: certificate has expired
  findings:
    - watch1 ENV_DATABASE_CERTIFICATE
  finding:
    message: [192.0.2.15 5432]
    evidence: [certificate has expired]
    fix: ansible-playbook -i inventories/staging cistern.core.app_env --limit watch1
quiet:
  have:
    watch1:
      app:
        database:
          expires: 1
