want: {nodes: {w3: {state: absent}}}
have: {probes: {w1: {wal_level: replica}}, tables_without_replica_identity: [logs]}
refused:
  - [CITUS_WAL_LEVEL_NOT_LOGICAL, w1, wal_level, replica, shard_transfer_mode, block_writes]
  - [CITUS_REPLICA_IDENTITY_MISSING, logs, shard_transfer_mode, block_writes, ALTER TABLE logs REPLICA IDENTITY FULL]
