fires:
  have:
    db1:
      citus:
        topology:
          192.0.2.15 5432: {reachable: false, active: true, synced: true, error: failed to connect}
  findings:
    - db1 CITUS_NODE_UNREACHABLE
  finding:
    message: [db1]
    fix: ansible-playbook -i inventories/staging cistern.core.citus
quiet:
  have:
    db1:
      citus:
        topology:
          192.0.2.15 5432: {reachable: true, active: true, synced: true, read_only: false}
