fires:
  have:
    db2: {citus: {metadata: {group: 0, nodes: [], placements: gone, sole_copies: gone, shard_tables: ''}}}
  findings: [db2 CITUS_COORDINATOR_DATA_LOST]
  finding:
    message: [db2, db4]
    evidence: [docs/recovery/citus-recovery.md]
    fix: ansible-playbook -i inventories/staging cistern.core.citus_restore -e cistern_target=chat
# A standby can be copied from its primary again.
quiet:
  have:
    db3: {citus: {metadata: {group: 0, nodes: [], placements: gone, sole_copies: gone, shard_tables: ''}}}
