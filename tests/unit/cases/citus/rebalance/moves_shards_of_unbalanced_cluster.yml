have:
  moves:
    - {tables: [users], bytes: 20480, source: w1, target: w3}
    - {tables: [messages, conversations], bytes: 41943040, source: w2, target: w3}
steps:
  - CITUS_REBALANCE_START
  - [CITUS_SHARD_MOVE, [users, 20 kB, w1, w3]]
  - [CITUS_SHARD_MOVE, ['conversations, messages', 40 MB, w2, w3]]
  - CITUS_MOVE_WAIT
