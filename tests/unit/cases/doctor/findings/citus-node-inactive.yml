fires:
  have:
    db1:
      citus:
        topology:
          192.0.2.15 5432: {reachable: true, active: false, synced: true, read_only: false}
  findings:
    - db1 CITUS_NODE_INACTIVE
  finding:
    message: [db1]
    fix: ansible-playbook -i inventories/staging cistern.core.citus
quiet:
  have:
    db1:
      citus:
        topology:
          192.0.2.15 5432: {reachable: true, active: true, synced: true, read_only: false}
