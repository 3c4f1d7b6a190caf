have: {moves: [{tables: [users], bytes: 0, from: w1, to: w3}], bare: [logs]}
refused:
  - [CITUS_REPLICA_IDENTITY_MISSING, logs, shard_transfer_mode, block_writes, ALTER TABLE logs REPLICA IDENTITY FULL]
