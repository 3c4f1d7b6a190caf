want: {shard_transfer_mode: block_writes, nodes: {w3: {state: absent}}}
have: {probes: {w2: {wal_level: replica}}, tables_without_replica_identity: [logs]}
steps:
  - [CITUS_NODE_DISALLOW_SHARDS, w3]
  - [CITUS_NODE_DRAIN, w3, 80 MB]
  - CITUS_MOVE_WAIT
  - [CITUS_NODE_REMOVE, w3]
