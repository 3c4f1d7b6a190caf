want: {nodes: {w3: {state: absent}}}
have: {shards: {w3: {count: 0, bytes: 0}}}
steps:
  - [CITUS_NODE_REMOVE, w3]
