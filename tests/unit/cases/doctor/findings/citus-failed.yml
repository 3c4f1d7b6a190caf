fires:
  have:
    db1:
      citus:
        unit:
          active: failed
          sub: failed
          pid: 0
          result: exit-code
          log:
            - 'FATAL:  data directory has wrong ownership'
        endpoints:
          192.0.2.15 5432:
            connects: false
            error: Connection refused
        sockets: []
  findings:
    - db1 CITUS_FAILED
  finding:
    message: [postgresql@17-citus.service]
    evidence:
      - postgresql@17-citus.service
      - [failed, failed]
      - exit-code
      - 'FATAL:  data directory has wrong ownership'
    fix: systemctl start postgresql@17-citus.service
quiet:
  have:
    db1:
      citus:
        unit:
          active: reloading
          sub: reload
