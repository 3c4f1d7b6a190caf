balanced_cluster_needs_no_steps:
  steps: []

block_writes_mode_needs_no_logical_wal_level:
  want: {shard_transfer_mode: block_writes}
  have: {moves: [{tables: [users], bytes: 0, source: w1, target: w3}], probes: {w1: {wal_level: replica}}}
  steps:
    - CITUS_REBALANCE_START
    - [CITUS_SHARD_MOVE, [users, 0 bytes, w1, w3]]
    - CITUS_MOVE_WAIT

force_logical_moves_table_without_replica_identity:
  want: {shard_transfer_mode: force_logical}
  have: {moves: [{tables: [users], bytes: 0, source: w1, target: w3}], tables_without_replica_identity: [logs]}
  steps:
    - CITUS_REBALANCE_START
    - [CITUS_SHARD_MOVE, [users, 0 bytes, w1, w3]]
    - CITUS_MOVE_WAIT

moves_shards_of_unbalanced_cluster:
  have:
    moves:
      - {tables: [users], bytes: 20480, source: w1, target: w3}
      - {tables: [messages, conversations], bytes: 41943040, source: w2, target: w3}
  steps:
    - CITUS_REBALANCE_START
    - [CITUS_SHARD_MOVE, [users, 20 kB, w1, w3]]
    - [CITUS_SHARD_MOVE, ['conversations, messages', 40 MB, w2, w3]]
    - CITUS_MOVE_WAIT

refuses_table_without_replica_identity:
  have: {moves: [{tables: [users], bytes: 0, source: w1, target: w3}], tables_without_replica_identity: [logs]}
  refused:
    - [CITUS_REPLICA_IDENTITY_MISSING, logs, shard_transfer_mode, block_writes, ALTER TABLE logs REPLICA IDENTITY FULL]

refuses_a_transaction_timeout_for_all_roles:
  have: {moves: [{tables: [users], bytes: 0, source: w1, target: w3}], has_transaction_timeout: true}
  refused:
    - [CITUS_TRANSACTION_TIMEOUT_SET, RESET transaction_timeout]

refuses_to_run_on_worker:
  have: {local: {group: 2}}
  refused:
    - [CITUS_NOT_COORDINATOR, 2]

refuses_to_stop_rebalance_on_worker:
  want: {stop: true}
  have: {local: {group: 1}, job: {id: 7, state: running}}
  refused:
    - [CITUS_NOT_COORDINATOR, 1]

refuses_while_worker_is_down:
  have: {probes: {w2: {reachable: false, error: connection refused}}}
  refused:
    - [CITUS_NODE_UNREACHABLE, w2, connection refused]

refuses_while_worker_is_down_despite_no_planned_moves:
  # The moves cannot be computed without all workers.
  have: {probes: {w1: {reachable: false, error: timed out}}}
  refused:
    - [CITUS_NODE_UNREACHABLE, w1, timed out]

refuses_without_logical_wal_level:
  have: {moves: [{tables: [users], bytes: 0, source: w1, target: w3}], probes: {w1: {wal_level: replica}}}
  refused:
    - [CITUS_WAL_LEVEL_NOT_LOGICAL, w1, wal_level, replica, shard_transfer_mode, block_writes]

stop_without_running_rebalance_needs_no_steps:
  want: {stop: true}
  steps: []

stops_running_rebalance:
  want: {stop: true}
  have: {job: {id: 7, state: running}}
  steps:
    - [CITUS_REBALANCE_STOP, 7]

waits_for_running_rebalance:
  have: {job: {id: 7, state: running}}
  steps:
    - CITUS_MOVE_WAIT

waits_for_running_rebalance_despite_unreachable_worker:
  # The running job fails and reports the reason itself.
  have: {job: {id: 7, state: running}, probes: {w2: {reachable: false, error: connection refused}}}
  steps:
    - CITUS_MOVE_WAIT
