want: {nodes: {w3: {state: absent}}}
have: {bare: [logs]}
refused:
  - [CITUS_REPLICA_IDENTITY_MISSING, logs, shard_transfer_mode, block_writes, ALTER TABLE logs REPLICA IDENTITY FULL]
