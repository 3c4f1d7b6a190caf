fires:
  want:
    cluster: {database: chat}
  have:
    db1:
      citus:
        nodes:
          192.0.2.15 5432: {reachable: true, active: true, synced: true, reply: 'on'}
  findings:
    - db1 citus-read-only
  finding:
    message: [db1]
    fix: >-
      runuser --pty -u postgres -- env PGOPTIONS=--search_path=pg_catalog psql -X -p 5432 chat -c "SELECT pg_is_in_recovery(), setting, source, sourcefile
      FROM pg_settings WHERE name = 'default_transaction_read_only'"
quiet:
  have:
    db1:
      citus:
        nodes:
          192.0.2.15 5432: {reachable: true, active: true, synced: true, reply: 'off'}
