adds_monitor_for_current_primary:
  spec:
    deployments:
      - {name: cache, nodes: [], quorum: 2, auth_pass: open, settings: {down-after-milliseconds: '5000', failover-timeout: '60000', parallel-syncs: '1'}}
      - {name: sessions, nodes: [], quorum: 3, auth_pass: open, settings: {}}
  state: {primaries: {sessions: 10.0.0.3 6380}, expected: {sessions: {replicas: [], sentinels: []}}}
  steps:
    - [SENTINEL_ADD_MONITOR, [sessions, 10.0.0.3 6380, 3]]
  observed: [sessions]

defers_new_monitor_during_failover:
  spec:
    deployments:
      - {name: cache, nodes: [], quorum: 2, auth_pass: open, settings: {down-after-milliseconds: '5000', failover-timeout: '60000', parallel-syncs: '1'}}
      - {name: sessions, nodes: [], quorum: 3, auth_pass: open, settings: {}}
  state: {primaries: {sessions: 10.0.0.3 6380}, blocked: {sessions: {code: SOME_PROBLEM, problem: why}}, expected: {sessions: {replicas: [], sentinels: []}}}
  steps: []

defers_new_monitor_with_unknown_primary:
  spec:
    deployments:
      - {name: cache, nodes: [], quorum: 3, auth_pass: open, settings: {}}
      - {name: sessions, nodes: [], quorum: 3, auth_pass: open, settings: {}}
  state:
    primaries: {sessions: 10.0.0.3 6380}
    unknown_primaries: {sessions: {code: SOME_PROBLEM, problem: why}}
    expected: {sessions: {replicas: [], sentinels: []}}
  # The other deployment is still updated.
  steps:
    - [SENTINEL_SET_CONFIG, [cache, quorum, 2, 3]]

does_not_reset_monitor_during_failover:
  spec: {phase: forget}
  state: {blocked: {cache: {code: SOME_PROBLEM, problem: why}}, known: {cache: {replicas: [10.0.0.9 6379], sentinels: []}}}
  steps: []
  notes:
    - [SENTINEL_UNKNOWN_REPLICA, 10.0.0.9 6379, cache]

does_not_reset_monitor_without_removed_members:
  spec: {phase: forget}
  steps: []

failed_member_blocks_only_its_deployment:
  # The restart and the reset are deferred too.
  spec:
    failed_hosts: [b]
    deployments:
      - {name: cache, nodes: [{host: b}], sentinels: [], quorum: 3, auth_pass: open, settings: {}}
      - {name: sessions, nodes: [{host: c}], sentinels: [], quorum: 3, auth_pass: open, settings: {}}
  state:
    is_written_by_cistern: false
    stale_members: {cache: [10.0.0.9 6379]}
    monitors: {sessions: {quorum: '2', auth-pass: open}}
    expected: {sessions: {}}
  steps:
    - [SENTINEL_SET_CONFIG, [sessions, quorum, 2, 3]]
  observed: [sessions]

first_run_omits_monitor_with_unknown_primary:
  state:
    files: {/etc/redis/sentinel.conf: null}
    unit: {active: inactive, enabled: enabled, pid: 0, started: 0}
    text: null
    is_written_by_cistern: false
    is_new: true
    running_version: null
    settings: {}
    monitors: {}
    known: {}
    default: {passwords: []}
    unknown_primaries: {cache: {code: SOME_PROBLEM, problem: why}}
  steps:
    - [FILE_WRITE, /etc/redis/sentinel.conf]
    - [UNIT_START, redis-sentinel.service]

keeps_declared_monitor_setting:
  spec:
    deployments: [{name: cache, nodes: [], quorum: 2, auth_pass: open, settings: {master-reboot-down-after-period: '5000'}}]
  state: {monitors: {cache: {master-reboot-down-after-period: '5000'}}}
  steps: []

leaves_monitor_unchanged_during_failover:
  state:
    blocked: {cache: {code: SOME_PROBLEM, problem: why}, old: {code: SOME_PROBLEM, problem: why}}
    monitors: {cache: {quorum: '1'}, old: {quorum: '2'}}
    # The restart for this change is deferred too.
    settings: {port: ['26380']}
    options: {resolve-hostnames: 'yes'}
  steps:
    - [SENTINEL_SET_CONFIG, [resolve-hostnames, 'yes', 'no']]
  notes:
    - [SENTINEL_UNMANAGED_MONITOR, old]

removes_only_monitors_of_retired_deployments:
  # `queue` has the name of a retired deployment, but monitors another server.
  spec: {retired: [{name: sessions, endpoint: 10.0.0.1 6380}, {name: queue, endpoint: 10.0.0.1 6381}]}
  state: {monitors: {sessions: {ip: 10.0.0.1, port: '6380'}, queue: {ip: 10.0.0.9, port: '6381'}}}
  steps:
    - [SENTINEL_REMOVE_MONITOR, sessions]
  notes:
    - [SENTINEL_UNMANAGED_MONITOR, queue]
  observed: []

reports_stale_replica_and_sentinel:
  state: {known: {cache: {replicas: [10.0.0.2 6379, 10.0.0.9 6379], sentinels: [10.0.0.2 26379, 10.0.0.9 26379]}}}
  steps: []
  notes:
    - [SENTINEL_UNKNOWN_REPLICA, 10.0.0.9 6379, cache]
    - [SENTINEL_UNKNOWN_PEER, 10.0.0.9 26379, cache]

resets_monitor_once_for_removed_replica_and_sentinel:
  spec: {phase: forget}
  state: {known: {cache: {replicas: [10.0.0.2 6379, 10.0.0.9 6379], sentinels: [10.0.0.2 26379, 10.0.0.9 26379]}}}
  phases: [forget]
  steps:
    - [SENTINEL_RESET_MONITOR, [10.0.0.9 26379, 10.0.0.9 6379], cache]
  notes:
    - [SENTINEL_UNKNOWN_REPLICA, 10.0.0.9 6379, cache]
    - [SENTINEL_UNKNOWN_PEER, 10.0.0.9 26379, cache]

resets_monitor_to_forget_removed_sentinel:
  spec: {phase: forget}
  state: {known: {cache: {replicas: [10.0.0.2 6379], sentinels: [10.0.0.2 26379, 10.0.0.9 26379]}}}
  phases: [forget]
  steps:
    - [SENTINEL_RESET_MONITOR, 10.0.0.9 26379, cache]
  notes:
    - [SENTINEL_UNKNOWN_PEER, 10.0.0.9 26379, cache]
  observed: [cache]

restores_failover_timeout_after_abandoned_tls_migration:
  # A migration to TLS was interrupted, and the inventory was reverted to plaintext.
  state:
    monitors: {cache: {failover-timeout: "86400000"}}
  steps:
    - [SENTINEL_SET_CONFIG, [cache, failover-timeout, 86400000, 60000]]
  observed: [cache]

reverts_manual_monitor_changes:
  state: {monitors: {cache: {quorum: '1', down-after-milliseconds: '30000'}}}
  steps:
    - [SENTINEL_SET_CONFIG, [cache, quorum, 1, 2], [cache, down-after-milliseconds, 30000, 5000]]
  observed: [cache]

takes_over_unmanaged_config_and_keeps_its_monitor:
  state: {is_written_by_cistern: false, monitors: {mymaster: {quorum: '2', flags: master}}}
  steps:
    - [UNIT_RESTART, redis-sentinel.service, /etc/redis/sentinel.conf]
  phases: [restart]
  notes:
    - [SENTINEL_UNMANAGED_MONITOR, mymaster]
