want: {shard_transfer_mode: force_logical}
have: {moves: [{tables: [users], bytes: 0, source: w1, target: w3}], tables_without_replica_identity: [logs]}
steps:
  - CITUS_REBALANCE_START
  - [CITUS_SHARD_MOVE, [users, 0 bytes, w1, w3]]
  - CITUS_MOVE_WAIT
