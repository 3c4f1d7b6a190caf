refuses_backup_with_missing_shard:
  want: {backup: {missing_slots: [8192-16383]}}
  refused: [RESTORE_BACKUP_INCOMPLETE, 6b0ac240, 8192, 8192-16383]

refuses_while_replica_is_down:
  have: {nodes: {f4: {reachable: false, error: connection refused}}}
  refused: [CLUSTER_NODE_UNREACHABLE, feed4, connection refused]

refuses_while_slots_are_migrating:
  have: {nodes: {f1: {open_slots: [{slot: 5, state: migrating, node: id2}]}}}
  refused: [CLUSTER_SLOTS_OPEN, 1, 5, feed1]

restore_runs_only_on_first_cluster_host:
  want: {deployment: {me: f2}}
  idle: [RESTORE_ON_OTHER_HOST, feed1]

restores_filtered_standalone_backup_into_cluster:
  want: {backup: {original_id: 3810fb4c, keys: 7, parts: gone, missing_slots: gone}, exclude_patterns: [session:.*]}
  steps:
    - [RESTORE_FETCH, 3810fb4c, 7, feed1]
    - [RESTORE_BLOCK_WRITES, 4, feed]
    - [RESTORE_SAVE_CURRENT_DATA]
    - [RESTORE_FLUSH]
    - [RESTORE_EXTRACT_KEYS, feed1]
    - [RESTORE_SEND_KEYS, feed1]
    - [RESTORE_VERIFY]
    - [RESTORE_ALLOW_WRITES]

restores_healthy_cluster:
  steps:
    - [RESTORE_FETCH, 6b0ac240, 30, feed1]
    - [RESTORE_BLOCK_WRITES, 4, feed]
    - [RESTORE_SAVE_CURRENT_DATA]
    - [RESTORE_FLUSH]
    - [RESTORE_EXTRACT_KEYS, feed1]
    - [RESTORE_SEND_KEYS, [1, 2], feed1]
    - [RESTORE_SEND_KEYS, [2, 2], feed1]
    - [RESTORE_VERIFY]
    - [RESTORE_ALLOW_WRITES]

resumes_before_rollback_backup_was_saved:
  have: {journal: {users: {}}, is_write_blocked: true}
  steps:
    - [RESTORE_FETCH, 6b0ac240, 30, feed1]
    - [RESTORE_BLOCK_WRITES, 4, feed]
    - [RESTORE_SAVE_CURRENT_DATA]
    - [RESTORE_FLUSH]
    - [RESTORE_EXTRACT_KEYS, feed1]
    - [RESTORE_SEND_KEYS, [1, 2], feed1]
    - [RESTORE_SEND_KEYS, [2, 2], feed1]
    - [RESTORE_VERIFY]
    - [RESTORE_ALLOW_WRITES]

resumes_despite_unreachable_replica:
  have:
    is_write_blocked: true
    journal: {users: {}, snapshot: 6b0ac240, rollback_backup: 6b0ac111}
    nodes: {f4: {reachable: false, error: connection refused}}
  steps:
    - [RESTORE_FETCH, 6b0ac240, 30, feed1]
    - [RESTORE_BLOCK_WRITES, 4, feed]
    - [RESTORE_FLUSH]
    - [RESTORE_EXTRACT_KEYS, feed1]
    - [RESTORE_SEND_KEYS, [1, 2], feed1]
    - [RESTORE_SEND_KEYS, [2, 2], feed1]
    - [RESTORE_VERIFY]
    - [RESTORE_ALLOW_WRITES]

resumes_on_host_that_started_restore_even_if_not_first:
  want: {deployment: {me: f3}}
  have: {is_write_blocked: true, journal: {users: {}}}
  idle: null

skips_restore_started_by_other_host:
  have: {is_write_blocked: true}
  idle: [RESTORE_UNFINISHED_ON_OTHER_HOST]

uses_next_host_when_first_is_down:
  want: {deployment: {me: f2}}
  have: {nodes: {f1: {reachable: false, error: it is gone}}}
  idle: null
