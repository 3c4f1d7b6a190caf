fires:
  have:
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
  finding:
    message: [postgresql@17-citus.service]
    evidence: [postgresql@17-citus.service, [inactive, dead]]
    fix: systemctl start postgresql@17-citus.service
quiet:
  have:
    db1:
      citus:
        unit:
          active: active
          sub: running
