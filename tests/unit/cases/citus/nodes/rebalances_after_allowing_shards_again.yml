# A previously drained worker only receives shards through a rebalance.
want: {rebalance: true}
have: {nodes: {w2: {should_have_shards: false}}}
steps:
  - [CITUS_NODE_ALLOW_SHARDS, w2]
  - CITUS_REBALANCE_START
  - CITUS_MOVE_WAIT
