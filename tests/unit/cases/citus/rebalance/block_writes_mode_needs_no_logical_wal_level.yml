want: {shard_transfer_mode: block_writes}
have: {moves: [{tables: [users], bytes: 0, from: w1, to: w3}], answers: {w1: {wal_level: replica}}}
steps:
  - CITUS_REBALANCE_START
  - [CITUS_SHARD_MOVE, [users, 0 bytes, w1, w3]]
  - CITUS_MOVE_WAIT
