fires:
  have:
    db1:
      citus:
        unit:
          restarts: 3
          log:
            - segfault
  findings:
    - db1 CITUS_RESTARTED
  finding:
    message: [postgresql@17-citus.service]
    evidence: [3, segfault]
    fix: journalctl --unit postgresql@17-citus.service --lines 100; systemctl reset-failed postgresql@17-citus.service
quiet:
  have:
    db1:
      citus:
        unit:
          restarts: 0
