accepts_replication_lag_at_limit:
  have: {nodes: {r1: {offset: 1048676}, r2: {offset: 1048676}}}
  steps:
    - [RESTORE_FETCH, 3810fb4c, 7, redis1]
    - [RESTORE_SUSPEND_FAILOVER, redis1]
    - [RESTORE_SUSPEND_FAILOVER, redis2]
    - [RESTORE_SUSPEND_FAILOVER, redis3]
    - [RESTORE_BLOCK_WRITES, redis1]
    - [RESTORE_SAVE_CURRENT_DATA, redis1]
    - [RESTORE_LOAD, 3810fb4c, 7, redis1]
    - [RESTORE_WAIT_FOR_REPLICAS, redis2, redis3]
    - [RESTORE_VERIFY, redis1, redis2, redis3]
    - [RESTORE_ALLOW_WRITES, redis1]
    - [RESTORE_RESUME_FAILOVER, redis1]
    - [RESTORE_RESUME_FAILOVER, redis2]
    - [RESTORE_RESUME_FAILOVER, redis3]

blocks_writes_again_when_resuming_after_restart:
  # The restart discarded the runtime settings.
  have: {journal: {snapshot: 3810fb4c, rollback_backup: 4e00c3e7}}
  steps:
    - [RESTORE_FETCH, 3810fb4c, 7, redis1]
    - [RESTORE_SUSPEND_FAILOVER, redis1]
    - [RESTORE_SUSPEND_FAILOVER, redis2]
    - [RESTORE_SUSPEND_FAILOVER, redis3]
    - [RESTORE_BLOCK_WRITES, redis1]
    - [RESTORE_SAVE_CURRENT_DATA, redis1]
    - [RESTORE_LOAD, 3810fb4c, 7, redis1]
    - [RESTORE_WAIT_FOR_REPLICAS, redis2, redis3]
    - [RESTORE_VERIFY, redis1, redis2, redis3]
    - [RESTORE_ALLOW_WRITES, redis1]
    - [RESTORE_RESUME_FAILOVER, redis1]
    - [RESTORE_RESUME_FAILOVER, redis2]
    - [RESTORE_RESUME_FAILOVER, redis3]

refuses_disconnected_and_unreachable_replicas:
  have: {nodes: {r2: {is_link_up: false}, r3: {is_reachable: false, error: no route}}}
  refused: [REDIS_REPLICA_LINK_DOWN, [redis2, redis1, REDIS_REPLICA_UNREACHABLE, redis3, no route]]

refuses_replication_lag_above_limit:
  have: {nodes: {r1: {offset: 1048677}, r2: {offset: 1048677}}}
  refused: [REDIS_REPLICA_LAGGING, [redis3, 1.0 MiB, redis1]]

refuses_sentinel_not_monitoring_deployment:
  have: {sentinels: {s3: {primary: null}}, down_after: {s3: null}}
  refused: [RESTORE_SENTINEL_NOT_MONITORING, redis3, cache]

refuses_to_resume_while_server_is_down:
  have:
    primary: null
    settled: false
    nodes: {r1: {is_reachable: false, error: nothing answers}}
    settings: null
    journal: {snapshot: 3810fb4c, rollback_backup: 4e00c3e7}
  refused: [RESTORE_INSTANCE_UNREACHABLE, nothing answers]

refuses_while_the_primary_is_loading:
  have: {nodes: {r1: {is_loading: true}}}
  refused: [RESTORE_INSTANCE_LOADING]

refuses_unreachable_sentinel:
  have: {sentinels: {s2: {is_reachable: false, error: no route, primary: null}}, down_after: {s2: null}}
  refused: [RESTORE_SENTINEL_UNREACHABLE, redis2, no route]

refuses_when_sentinels_disagree_on_primary:
  have: {settled: false, reason: {code: SENTINEL_PRIMARY_DISAGREEMENT, problem: cache}}
  refused: [SENTINEL_PRIMARY_DISAGREEMENT, cache]

refuses_while_primary_is_down:
  # The Sentinels have not detected the failure yet.
  have: {nodes: {r1: {is_reachable: false, error: nothing answers}}, settings: null}
  refused: [RESTORE_INSTANCE_UNREACHABLE, nothing answers]

restores_healthy_sentinel_deployment:
  steps:
    - [RESTORE_FETCH, 3810fb4c, 7, redis1]
    - [RESTORE_SUSPEND_FAILOVER, redis1]
    - [RESTORE_SUSPEND_FAILOVER, redis2]
    - [RESTORE_SUSPEND_FAILOVER, redis3]
    - [RESTORE_BLOCK_WRITES, redis1]
    - [RESTORE_SAVE_CURRENT_DATA, redis1]
    - [RESTORE_LOAD, 3810fb4c, 7, redis1]
    - [RESTORE_WAIT_FOR_REPLICAS, redis2, redis3]
    - [RESTORE_VERIFY, redis1, redis2, redis3]
    - [RESTORE_ALLOW_WRITES, redis1]
    - [RESTORE_RESUME_FAILOVER, redis1]
    - [RESTORE_RESUME_FAILOVER, redis2]
    - [RESTORE_RESUME_FAILOVER, redis3]

restores_only_selected_key_families:
  want: {include_patterns: ['user_profile:[^:]+']}
  steps:
    - [RESTORE_FETCH, 3810fb4c, 7, redis1]
    - [RESTORE_SUSPEND_FAILOVER, redis1]
    - [RESTORE_SUSPEND_FAILOVER, redis2]
    - [RESTORE_SUSPEND_FAILOVER, redis3]
    - [RESTORE_BLOCK_WRITES, redis1]
    - [RESTORE_SAVE_CURRENT_DATA, redis1]
    - [RESTORE_LOAD_FILTERED, 3810fb4c, 7, redis1]
    - [RESTORE_WAIT_FOR_REPLICAS, redis2, redis3]
    - [RESTORE_VERIFY, redis1, redis2, redis3]
    - [RESTORE_ALLOW_WRITES, redis1]
    - [RESTORE_RESUME_FAILOVER, redis1]
    - [RESTORE_RESUME_FAILOVER, redis2]
    - [RESTORE_RESUME_FAILOVER, redis3]

restores_replication_without_sentinel:
  want:
    deployment:
      mode: replication
      nodes: [{host: redis1, address: 192.0.2.11, port: 6379}, {host: redis2, address: 192.0.2.12, port: 6379}]
      sentinels: []
  have: {nodes: {r3: gone}, sentinels: {s1: gone, s2: gone, s3: gone}, down_after: {s1: gone, s2: gone, s3: gone}}
  steps:
    - [RESTORE_FETCH, 3810fb4c, 7, redis1]
    - [RESTORE_BLOCK_WRITES, redis1]
    - [RESTORE_SAVE_CURRENT_DATA, redis1]
    - [RESTORE_LOAD, 3810fb4c, 7, redis1]
    - [RESTORE_WAIT_FOR_REPLICAS, redis2]
    - [RESTORE_VERIFY, redis1, redis2]
    - [RESTORE_ALLOW_WRITES, redis1]

restores_standalone_instance:
  want:
    deployment:
      mode: standalone
      nodes: [{host: redis1, address: 192.0.2.11, port: 6379}]
      sentinels: []
  have: {nodes: {r2: gone, r3: gone}, sentinels: {s1: gone, s2: gone, s3: gone}, down_after: {s1: gone, s2: gone, s3: gone}}
  steps:
    - [RESTORE_FETCH, 3810fb4c, 7, redis1]
    - [RESTORE_BLOCK_WRITES, redis1]
    - [RESTORE_SAVE_CURRENT_DATA, redis1]
    - [RESTORE_LOAD, 3810fb4c, 7, redis1]
    - [RESTORE_WAIT_FOR_DISK, redis1]
    - [RESTORE_VERIFY, redis1]
    - [RESTORE_ALLOW_WRITES, redis1]

restores_to_point_in_time:
  want: {backup: {moment: 1795867201}}
  steps:
    - [RESTORE_FETCH, 3810fb4c, 7, '2026-11-28 12:00:01 UTC', redis1]
    - [RESTORE_SUSPEND_FAILOVER, redis1]
    - [RESTORE_SUSPEND_FAILOVER, redis2]
    - [RESTORE_SUSPEND_FAILOVER, redis3]
    - [RESTORE_BLOCK_WRITES, redis1]
    - [RESTORE_SAVE_CURRENT_DATA, redis1]
    - [RESTORE_LOAD, 3810fb4c, 7, '2026-11-28 12:00:01 UTC', redis1]
    - [RESTORE_WAIT_FOR_REPLICAS, redis2, redis3]
    - [RESTORE_VERIFY, redis1, redis2, redis3]
    - [RESTORE_ALLOW_WRITES, redis1]
    - [RESTORE_RESUME_FAILOVER, redis1]
    - [RESTORE_RESUME_FAILOVER, redis2]
    - [RESTORE_RESUME_FAILOVER, redis3]

restores_without_excluded_key_families:
  # A snapshot taken by another tool has no tags, so its key count is unknown.
  want: {exclude_patterns: ['online_users'], backup: {original_id: 4e00c3e7, keys: null}}
  steps:
    - [RESTORE_FETCH, 4e00c3e7, '?', redis1]
    - [RESTORE_SUSPEND_FAILOVER, redis1]
    - [RESTORE_SUSPEND_FAILOVER, redis2]
    - [RESTORE_SUSPEND_FAILOVER, redis3]
    - [RESTORE_BLOCK_WRITES, redis1]
    - [RESTORE_SAVE_CURRENT_DATA, redis1]
    - [RESTORE_LOAD_FILTERED, 4e00c3e7, '?', redis1]
    - [RESTORE_WAIT_FOR_REPLICAS, redis2, redis3]
    - [RESTORE_VERIFY, redis1, redis2, redis3]
    - [RESTORE_ALLOW_WRITES, redis1]
    - [RESTORE_RESUME_FAILOVER, redis1]
    - [RESTORE_RESUME_FAILOVER, redis2]
    - [RESTORE_RESUME_FAILOVER, redis3]

resumes_after_writes_were_blocked:
  # The data is still unchanged, so it is saved first.
  have: {settings: {min-replicas-to-write: '1000001'}, down_after: {s1: 1000005000, s2: 1000005000, s3: 1000005000}}
  steps:
    - [RESTORE_FETCH, 3810fb4c, 7, redis1]
    - [RESTORE_SAVE_CURRENT_DATA, redis1]
    - [RESTORE_LOAD, 3810fb4c, 7, redis1]
    - [RESTORE_WAIT_FOR_REPLICAS, redis2, redis3]
    - [RESTORE_VERIFY, redis1, redis2, redis3]
    - [RESTORE_ALLOW_WRITES, redis1]
    - [RESTORE_RESUME_FAILOVER, redis1]
    - [RESTORE_RESUME_FAILOVER, redis2]
    - [RESTORE_RESUME_FAILOVER, redis3]

resumes_despite_unreachable_sentinel:
  # A started restore is completed. Failover stays suspended on the unreachable Sentinel.
  have:
    sentinels: {s1: {is_reachable: false, error: no route, primary: null}}
    settings: {min-replicas-to-write: '1000001'}
    down_after: {s1: null, s2: 1000005000, s3: 1000005000}
    journal: {snapshot: 3810fb4c, rollback_backup: 4e00c3e7}
  steps:
    - [RESTORE_FETCH, 3810fb4c, 7, redis1]
    - [RESTORE_LOAD, 3810fb4c, 7, redis1]
    - [RESTORE_WAIT_FOR_REPLICAS, redis2, redis3]
    - [RESTORE_VERIFY, redis1, redis2, redis3]
    - [RESTORE_ALLOW_WRITES, redis1]
    - [RESTORE_RESUME_FAILOVER, redis2]
    - [RESTORE_RESUME_FAILOVER, redis3]

resumes_load_while_no_primary_exists:
  # The run was interrupted during the load, so redis1 still replicates a temporary server that has stopped.
  have:
    primary: null
    settled: false
    reason: {code: SENTINEL_PROMOTION_PENDING, problem: 'the Sentinels of cache name redis1, which is not primary yet'}
    nodes: {r1: {role: replica, upstream: 127.0.0.1 40001, is_link_up: false}, r2: {is_link_up: false}}
    settings: {min-replicas-to-write: '1000001'}
    down_after: {s1: 1000005000, s2: 1000005000, s3: 1000005000}
    journal: {snapshot: 3810fb4c, rollback_backup: 4e00c3e7}
  steps:
    - [RESTORE_FETCH, 3810fb4c, 7, redis1]
    - [RESTORE_LOAD, 3810fb4c, 7, redis1]
    - [RESTORE_WAIT_FOR_REPLICAS, redis2, redis3]
    - [RESTORE_VERIFY, redis1, redis2, redis3]
    - [RESTORE_ALLOW_WRITES, redis1]
    - [RESTORE_RESUME_FAILOVER, redis1]
    - [RESTORE_RESUME_FAILOVER, redis2]
    - [RESTORE_RESUME_FAILOVER, redis3]

resumes_while_suspending_failover:
  # Failover is already suspended on two Sentinels.
  have: {down_after: {s1: 1000005000, s2: 1000005000}}
  steps:
    - [RESTORE_FETCH, 3810fb4c, 7, redis1]
    - [RESTORE_SUSPEND_FAILOVER, redis3]
    - [RESTORE_BLOCK_WRITES, redis1]
    - [RESTORE_SAVE_CURRENT_DATA, redis1]
    - [RESTORE_LOAD, 3810fb4c, 7, redis1]
    - [RESTORE_WAIT_FOR_REPLICAS, redis2, redis3]
    - [RESTORE_VERIFY, redis1, redis2, redis3]
    - [RESTORE_ALLOW_WRITES, redis1]
    - [RESTORE_RESUME_FAILOVER, redis1]
    - [RESTORE_RESUME_FAILOVER, redis2]
    - [RESTORE_RESUME_FAILOVER, redis3]

resumes_without_saving_current_data_again:
  # Partly restored data must not replace the rollback backup.
  have:
    settings: {min-replicas-to-write: '1000000'}
    down_after: {s1: 1000005000, s2: 1000005000, s3: 1000005000}
    journal: {snapshot: 3810fb4c, rollback_backup: 4e00c3e7}
  steps:
    - [RESTORE_FETCH, 3810fb4c, 7, redis1]
    - [RESTORE_LOAD, 3810fb4c, 7, redis1]
    - [RESTORE_WAIT_FOR_REPLICAS, redis2, redis3]
    - [RESTORE_VERIFY, redis1, redis2, redis3]
    - [RESTORE_ALLOW_WRITES, redis1]
    - [RESTORE_RESUME_FAILOVER, redis1]
    - [RESTORE_RESUME_FAILOVER, redis2]
    - [RESTORE_RESUME_FAILOVER, redis3]

skips_host_that_is_not_primary:
  # Only the primary's host performs the restore, so this host refuses nothing.
  want: {deployment: {me: r2}}
  have: {nodes: {r3: {is_link_up: false}}}
  steps: []

skips_restore_during_failover:
  # No host acts, and the playbook reports this.
  have: {primary: null, settled: false, reason: {code: SENTINEL_FAILOVER_IN_PROGRESS, problem: a failover of cache is in progress}}
  steps: []

starts_over_when_journal_has_no_snapshot:
  have: {journal: {snapshot: '', rollback_backup: ''}}
  steps:
    - [RESTORE_FETCH, 3810fb4c, 7, redis1]
    - [RESTORE_SUSPEND_FAILOVER, redis1]
    - [RESTORE_SUSPEND_FAILOVER, redis2]
    - [RESTORE_SUSPEND_FAILOVER, redis3]
    - [RESTORE_BLOCK_WRITES, redis1]
    - [RESTORE_SAVE_CURRENT_DATA, redis1]
    - [RESTORE_LOAD, 3810fb4c, 7, redis1]
    - [RESTORE_WAIT_FOR_REPLICAS, redis2, redis3]
    - [RESTORE_VERIFY, redis1, redis2, redis3]
    - [RESTORE_ALLOW_WRITES, redis1]
    - [RESTORE_RESUME_FAILOVER, redis1]
    - [RESTORE_RESUME_FAILOVER, redis2]
    - [RESTORE_RESUME_FAILOVER, redis3]
