have:
  nodes: {c: null, 10.0.0.9 5432: {group: 0, active: true, synced: true, should_have_shards: false}}
  shards: {c: null, 10.0.0.9 5432: {count: 0, bytes: 0}}
steps:
  - [CITUS_COORDINATOR_SET_ADDRESS, [10.0.0.10 5432, 10.0.0.9 5432]]
