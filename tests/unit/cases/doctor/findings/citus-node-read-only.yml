fires:
  have:
    db1:
      citus:
        topology:
          192.0.2.15 5432: {reachable: true, active: true, synced: true, read_only: true}
  findings:
    - db1 CITUS_NODE_READ_ONLY
  finding:
    message: [db1]
    fix: >-
      runuser --pty -u postgres -- env PGOPTIONS=--search_path=pg_catalog psql -X -p 5432 chat -c "SELECT pg_is_in_recovery(), setting, source, sourcefile
      FROM pg_settings WHERE name = 'default_transaction_read_only'"
quiet:
  have:
    db1:
      citus:
        topology:
          192.0.2.15 5432: {reachable: true, active: true, synced: true, read_only: false}
