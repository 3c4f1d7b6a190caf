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
            why: Connection refused
        sockets: []
  findings:
    - db1 citus-stopped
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
