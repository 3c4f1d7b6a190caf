fires:
  have:
    db1:
      citus:
        sockets:
          - address: 127.0.0.1
            port: 5432
            pid: 100
            program: postgresql
        endpoints:
          192.0.2.15 5432:
            connects: false
            error: Connection refused
  findings:
    - db1 CITUS_NOT_LISTENING
  finding:
    message: [PostgreSQL, 192.0.2.15, 5432]
    evidence: [[127.0.0.1, 5432]]
    fix: ansible-playbook -i inventories/staging cistern.core.citus
quiet:
  have:
    db1:
      citus:
        sockets:
          - address: '*'
            port: 5432
            pid: 100
            program: postgresql
