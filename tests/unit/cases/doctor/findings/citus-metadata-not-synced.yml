fires:
  have:
    db1:
      citus:
        topology:
          192.0.2.15 5432: {reachable: true, active: true, synced: false, read_only: false}
  findings:
    - db1 CITUS_METADATA_NOT_SYNCED
  finding:
    message: [db1]
    fix: ansible-playbook -i inventories/staging cistern.core.citus
quiet:
  have:
    db1:
      citus:
        topology:
          192.0.2.15 5432: {reachable: true, active: true, synced: true, read_only: false}
