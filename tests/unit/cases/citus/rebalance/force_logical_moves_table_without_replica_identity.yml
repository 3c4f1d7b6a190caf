want: {shard_transfer_mode: force_logical}
have: {moves: [{tables: [users], bytes: 0, from: w1, to: w3}], bare: [logs]}
steps:
  - CITUS_REBALANCE_START
  - [CITUS_SHARD_MOVE, [users, 0 bytes, w1, w3]]
  - CITUS_MOVE_WAIT
