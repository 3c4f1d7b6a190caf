# A worker declared with `shards: false` is expected to be empty.
want: {nodes: {w1: {shards: false}}}
have:
  nodes: {w1: {should_have_shards: false}}
  shards: {w1: {count: 0, bytes: 0}, w2: {count: 0, bytes: 0}}
steps: []
notes:
  - [CITUS_NODE_HAS_NO_SHARDS, w2]
