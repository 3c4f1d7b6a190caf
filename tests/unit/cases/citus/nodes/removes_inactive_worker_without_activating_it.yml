want: {nodes: {w2: {state: absent}}}
have: {nodes: {w2: {active: false, synced: false}}, shards: {w2: {count: 0, bytes: 0}}}
steps:
  - [CITUS_NODE_REMOVE, w2]
