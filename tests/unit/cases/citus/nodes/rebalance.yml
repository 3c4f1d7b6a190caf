does_not_rebalance_unless_requested:
  have: {moves: [{tables: [users], bytes: 0, source: w1, target: w3}]}
  steps: []

does_not_report_empty_workers_when_no_shards_exist:
  have: {shards: {w1: {count: 0, bytes: 0}, w2: {count: 0, bytes: 0}, w3: {count: 0, bytes: 0}}}
  steps: []

does_not_report_intentionally_empty_worker:
  # A worker declared with `shards: false` is expected to be empty.
  want: {nodes: {w1: {shards: false}}}
  have:
    nodes: {w1: {should_have_shards: false}}
    shards: {w1: {count: 0, bytes: 0}, w2: {count: 0, bytes: 0}}
  steps: []
  notes:
    - [CITUS_NODE_HAS_NO_SHARDS, w2]

ignores_running_shard_moves_when_nothing_changes:
  have: {job: {id: 7, state: running}}
  steps: []

ignores_wal_level_when_no_shards_move:
  have: {nodes: {w3: null}, shards: {w3: null}, probes: {w2: {wal_level: replica}}}
  steps:
    - [CITUS_NODE_ADD, w3]

rebalances_after_adding_worker:
  want: {rebalance: true}
  have: {nodes: {w3: null}, shards: {w3: null}}
  steps:
    - [CITUS_NODE_ADD, w3]
    - CITUS_REBALANCE_START
    - CITUS_MOVE_WAIT

rebalances_after_allowing_shards_again:
  # A previously drained worker only receives shards through a rebalance.
  want: {rebalance: true}
  have: {nodes: {w2: {should_have_shards: false}}}
  steps:
    - [CITUS_NODE_ALLOW_SHARDS, w2]
    - CITUS_REBALANCE_START
    - CITUS_MOVE_WAIT

rebalances_onto_empty_worker:
  want: {rebalance: true}
  have: {shards: {w3: {count: 0, bytes: 0}}, moves: [{tables: [users], bytes: 0, source: w1, target: w3}]}
  steps:
    - CITUS_REBALANCE_START
    - CITUS_MOVE_WAIT

rebalances_unbalanced_cluster:
  want: {rebalance: true}
  have: {moves: [{tables: [users], bytes: 0, source: w1, target: w3}]}
  steps:
    - CITUS_REBALANCE_START
    - CITUS_MOVE_WAIT

refuses_rebalance_of_tables_without_replica_identity:
  want: {rebalance: true}
  have: {moves: [{tables: [users], bytes: 0, source: w1, target: w3}], tables_without_replica_identity: [logs, traces]}
  refused:
    - [CITUS_REPLICA_IDENTITY_MISSING, logs, traces, shard_transfer_mode, block_writes, ALTER TABLE logs REPLICA IDENTITY FULL]

reports_all_shard_move_blockers_together:
  want: {nodes: {w3: {state: absent}}}
  have: {probes: {w1: {wal_level: replica}}, tables_without_replica_identity: [logs]}
  refused:
    - [CITUS_WAL_LEVEL_NOT_LOGICAL, w1, wal_level, replica, shard_transfer_mode, block_writes]
    - [CITUS_REPLICA_IDENTITY_MISSING, logs, shard_transfer_mode, block_writes, ALTER TABLE logs REPLICA IDENTITY FULL]

reports_worker_without_shards:
  have: {shards: {w3: {count: 0, bytes: 0}}}
  steps: []
  notes:
    - [CITUS_NODE_HAS_NO_SHARDS, w3]

skips_rebalance_when_no_shards_exist:
  want: {rebalance: true}
  have: {nodes: {w3: null}, shards: {w3: null, w1: {count: 0}, w2: {count: 0}}}
  steps:
    - [CITUS_NODE_ADD, w3]

waits_for_running_moves_then_adds_and_rebalances:
  want: {rebalance: true}
  have: {nodes: {w3: null}, shards: {w3: null}, job: {id: 7, state: running}, moves: [{tables: [users], bytes: 0, source: w1, target: w3}]}
  steps:
    - CITUS_MOVE_WAIT
    - [CITUS_NODE_ADD, w3]
    - CITUS_REBALANCE_START
    - CITUS_MOVE_WAIT

waits_for_running_rebalance:
  # Citus cannot compute the remaining moves while a rebalance is running.
  want: {rebalance: true}
  have: {job: {id: 7, state: running}}
  steps:
    - CITUS_MOVE_WAIT

waits_for_shard_moves_before_adding_worker:
  have: {nodes: {w3: null}, shards: {w3: null}, job: {id: 7, state: running}}
  steps:
    - CITUS_MOVE_WAIT
    - [CITUS_NODE_ADD, w3]
