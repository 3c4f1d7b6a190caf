want: {rebalance: true}
have: {uneven: 4, bare: [logs, traces]}
refused:
  - [CITUS_REPLICA_IDENTITY_MISSING, logs, traces, shard_transfer_mode, block_writes, ALTER TABLE logs REPLICA IDENTITY FULL]
