have:
  moves:
    - {tables: [users], bytes: 20480, from: w1, to: w3}
    - {tables: [messages, conversations], bytes: 41943040, from: w2, to: w3}
steps:
  - CITUS_REBALANCE_START
  - [CITUS_SHARD_MOVE, [users, 20 kB, w1, w3]]
  - [CITUS_SHARD_MOVE, ['conversations, messages', 40 MB, w2, w3]]
  - CITUS_MOVE_WAIT
