fires:
  have:
    watch1:
      app:
        database:
          connects: false
          tls: ''
          login: ''
          why: Connection refused
  findings:
    - watch1 env-database-unreachable
  finding:
    message: [192.0.2.15 5432]
    evidence: [Connection refused]
    fix: nc -vz 192.0.2.15 5432
# PostgreSQL is stopped, which is reported instead.
quiet:
  have:
    watch1:
      app:
        database:
          connects: false
          tls: ''
          login: ''
          why: Connection refused
    db1:
      citus:
        unit:
          active: inactive
          sub: dead
          pid: 0
        endpoints:
          192.0.2.15 5432:
            connects: false
            why: Connection refused
        sockets: []
  findings:
    - db1 citus-stopped
