fires:
  have:
    db1:
      citus:
        unit:
          active: inactive
          sub: dead
          pid: 0
          load: not-found
          enabled: ''
        endpoints:
          192.0.2.15 5432:
            connects: false
            error: Connection refused
        sockets: []
  findings:
    - db1 CITUS_MISSING
  finding:
    message: [PostgreSQL]
    evidence: [postgresql@17-citus.service]
    fix: ansible-playbook -i inventories/staging cistern.core.citus
quiet:
  have:
    db1:
      citus:
        unit:
          load: masked
