have: {moves: [{tables: [users], bytes: 0, source: w1, target: w3}], tables_without_replica_identity: [logs]}
refused:
  - [CITUS_REPLICA_IDENTITY_MISSING, logs, shard_transfer_mode, block_writes, ALTER TABLE logs REPLICA IDENTITY FULL]
