# Sizes are unavailable while a node is unreachable.
want: {nodes: {w3: {state: absent}}, free_bytes: {w1: 1, w2: 1}}
have: {shards: {w2: {bytes: null}, w3: {bytes: null}}}
steps:
  - [CITUS_NODE_DISALLOW_SHARDS, w3]
  - [CITUS_NODE_DRAIN, w3, 0 bytes]
  - CITUS_MOVE_WAIT
  - [CITUS_NODE_REMOVE, w3]
