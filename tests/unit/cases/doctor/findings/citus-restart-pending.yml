fires:
  have:
    db1:
      citus:
        unit:
          replaced: its library libssl.so.3
  findings:
    - db1 CITUS_RESTART_PENDING
  finding:
    message: [PostgreSQL, libssl.so.3]
    fix: systemctl restart postgresql@17-citus.service
quiet:
  have:
    db1:
      citus:
        unit:
          replaced: ''
