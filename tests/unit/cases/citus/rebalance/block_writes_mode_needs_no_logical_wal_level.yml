want: {shard_transfer_mode: block_writes}
have: {moves: [{tables: [users], bytes: 0, source: w1, target: w3}], probes: {w1: {wal_level: replica}}}
steps:
  - CITUS_REBALANCE_START
  - [CITUS_SHARD_MOVE, [users, 0 bytes, w1, w3]]
  - CITUS_MOVE_WAIT
