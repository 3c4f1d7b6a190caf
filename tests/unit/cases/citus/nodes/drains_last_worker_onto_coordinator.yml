want: {nodes: {w2: null, w3: null, w1: {state: absent}}}
have: {nodes: {c: {should_have_shards: true}, w2: null, w3: null}, shards: {w2: null, w3: null}, probes: {w2: null, w3: null}}
steps:
  - [CITUS_NODE_DISALLOW_SHARDS, w1]
  - [CITUS_NODE_DRAIN, w1, 80 MB]
  - CITUS_MOVE_WAIT
  - [CITUS_NODE_REMOVE, w1]
