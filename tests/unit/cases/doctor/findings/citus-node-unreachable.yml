fires:
  have:
    db1:
      citus:
        nodes:
          192.0.2.15 5432: {reachable: false, active: true, synced: true, reply: failed to connect}
  findings:
    - db1 citus-node-unreachable
  finding:
    message: [db1]
    fix: ansible-playbook -i inventories/staging playbooks/citus.yml
quiet:
  have:
    db1:
      citus:
        nodes:
          192.0.2.15 5432: {reachable: true, active: true, synced: true, reply: 'off'}
