fires:
  have:
    db1:
      citus:
        metadata: {shard_tables: '102008'}
  findings:
    - db1 CITUS_SHARDS_MISSING
  finding:
    message: [db1, 1, 2, 102009]
    evidence: [docs/recovery/citus-recovery.md]
    fix: ansible-playbook -i inventories/staging cistern.core.citus_restore -e cistern_target=chat
quiet:
  have:
    db1:
      citus:
        metadata: {shard_tables: 102009 102008 102010}
