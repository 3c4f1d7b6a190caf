fires:
  have:
    watch1:
      app:
        database:
          expires: 2036800
  findings:
    - watch1 ENV_DATABASE_CERTIFICATE_EXPIRING
  finding:
    message: [192.0.2.15 5432]
    evidence: [12 days]
    fix: ansible-playbook -i inventories/staging cistern.core.citus --tags citus_configure
quiet:
  have:
    watch1:
      app:
        database:
          expires: 3678400
