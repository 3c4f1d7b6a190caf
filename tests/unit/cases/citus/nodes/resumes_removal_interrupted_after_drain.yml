want: {nodes: {w3: {state: absent}}}
have: {nodes: {w3: {should_have_shards: false}}, shards: {w3: {count: 0, bytes: 0}}}
steps:
  - [CITUS_NODE_REMOVE, w3]
