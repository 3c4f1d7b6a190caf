fires:
  have:
    db4: {citus: {metadata: {nodes: [{address: 192.0.2.99, port: 5432, group: 0, id: 1, synced: true}]}}}
  findings: [db4 CITUS_NODE_FOREIGN]
  finding:
    message: [db4, 192.0.2.99]
    fix: ansible-playbook -i inventories/staging cistern.core.citus --check
# A standby can be copied from its primary again.
quiet:
  have:
    db3: {citus: {metadata: {group: 0, nodes: [], placements: gone, sole_copies: gone, shard_tables: ''}}}
