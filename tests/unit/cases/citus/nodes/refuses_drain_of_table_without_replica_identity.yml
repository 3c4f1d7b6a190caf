want: {nodes: {w3: {state: absent}}}
have: {tables_without_replica_identity: [logs]}
refused:
  - [CITUS_REPLICA_IDENTITY_MISSING, logs, shard_transfer_mode, block_writes, ALTER TABLE logs REPLICA IDENTITY FULL]
