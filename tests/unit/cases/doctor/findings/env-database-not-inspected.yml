fires:
  have:
    watch1:
      app:
        database: {missing_package: python3-psycopg2, tls: '', login: ''}
  findings:
    - watch1 ENV_DATABASE_NOT_INSPECTED
  finding:
    message: [python3-psycopg2, 192.0.2.15 5432]
    fix: apt-get install python3-psycopg2
quiet:
  have:
    watch1:
      app:
        database: {missing_package: gone}
