want: {nodes: {w3: {state: absent}}}
have: {nodes: {w3: {should_have_shards: false}}, job: {id: 7, state: running}}
steps:
  - CITUS_MOVE_WAIT
  - [CITUS_NODE_REMOVE, w3]
