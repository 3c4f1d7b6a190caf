fires:
  have:
    db2: {citus: {metadata: {sole_copies: {'1': 4}}}}
    db4: {citus: {metadata: {group: 0, nodes: [], placements: gone, sole_copies: gone, shard_tables: ''}}}
  findings: [db4 CITUS_NODE_DATA_LOST]
  finding:
    message: [db4, 4]
    evidence: [docs/recovery/citus-recovery.md]
    fix: ansible-playbook -i inventories/staging cistern.core.citus_restore -e cistern_target=chat
# A standby can be copied from its primary again.
quiet:
  have:
    db3: {citus: {metadata: {group: 0, nodes: [], placements: gone, sole_copies: gone, shard_tables: ''}}}
