fires:
  have:
    watch1:
      app:
        database:
          connects: false
          tls: ''
          login: ''
          error: Connection refused
  findings:
    - watch1 ENV_DATABASE_UNREACHABLE
  finding:
    message: [192.0.2.15 5432]
    evidence: [Connection refused]
    fix: timeout -v 5 bash -c 'true </dev/tcp/$0/$1 && echo open' 192.0.2.15 5432
# PostgreSQL is stopped, which is reported instead.
quiet:
  have:
    watch1:
      app:
        database:
          connects: false
          tls: ''
          login: ''
          error: Connection refused
    db1:
      citus:
        unit:
          active: inactive
          sub: dead
          pid: 0
        endpoints:
          192.0.2.15 5432:
            connects: false
            error: Connection refused
        sockets: []
  findings:
    - db1 CITUS_STOPPED
