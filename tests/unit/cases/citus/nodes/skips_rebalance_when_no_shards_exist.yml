want: {rebalance: true}
have: {nodes: {w3: null}, shards: {w3: null, w1: {count: 0}, w2: {count: 0}}}
steps:
  - [CITUS_NODE_ADD, w3]
