# The previous address stays in the node list until the new one is set.
have:
  nodes: {c: null, 10.0.0.9 5432: {group: 0, active: true, synced: true, should_have_shards: false}}
  shards: {c: null, 10.0.0.9 5432: {count: 0, bytes: 0}}
  job: {id: 7, state: running}
steps:
  - CITUS_MOVE_WAIT
  - [CITUS_COORDINATOR_SET_ADDRESS, [10.0.0.10 5432, 10.0.0.9 5432]]
