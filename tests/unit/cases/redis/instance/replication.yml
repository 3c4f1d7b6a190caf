attaches_empty_server_to_unreachable_primary:
  deployment:
    view:
      nodes:
        10.0.0.1 6379: {is_reachable: false, error: no route}
        10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replication_id: other, previous_id: none, keys: 0}
        10.0.0.3 6379: {is_link_up: false}
  state: {replicaof: ''}
  steps:
    - [REDIS_ATTACH_REPLICA, [10.0.0.1 6379, primary]]
    - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.1 6379]

attaches_empty_standalone_server_as_replica:
  deployment:
    view: {nodes: {10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replication_id: other, previous_id: none, keys: 0}}}
  state: {replicaof: ''}
  steps:
    - [REDIS_ATTACH_REPLICA, [10.0.0.1 6379, primary]]
    - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.1 6379]

attaches_previous_primary_at_exact_failover_offset:
  deployment:
    view:
      nodes:
        10.0.0.1 6379: {replication_id: two, previous_id: one, fork_offset: 95}
        10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replication_id: one, previous_id: none, keys: 7, offset: 95}
  state: {replicaof: ''}
  steps:
    - [REDIS_ATTACH_REPLICA, [10.0.0.1 6379, primary]]
    - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.1 6379]

attaches_previous_primary_known_to_sentinels:
  # It crashed and restarted from its last snapshot after a replica was promoted.
  deployment:
    is: {mode: sentinel}
    view:
      nodes: {10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replication_id: other, previous_id: none, keys: 12}}
      sentinels:
        10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [10.0.0.2 6379, 10.0.0.3 6379], flags: [master]}
  state: {replicaof: ''}
  steps:
    - [REDIS_ATTACH_REPLICA, [10.0.0.1 6379, primary]]
    - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.1 6379]

attaches_previous_primary_without_later_writes:
  deployment:
    view:
      nodes:
        10.0.0.1 6379: {replication_id: two, previous_id: one, fork_offset: 96}
        10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replication_id: one, previous_id: none, keys: 7, offset: 95}
  state: {replicaof: ''}
  steps:
    - [REDIS_ATTACH_REPLICA, [10.0.0.1 6379, primary]]
    - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.1 6379]

check_mode_plans_new_member_without_querying_peers:
  # Peers cannot be queried from a host without Redis.
  deployment: {}
  state: {version: '', running: null, running_version: null, wanted: null, on_disk: null, replicaof: null, replication: null, decision: null,
          files: {/etc/redis/redis.conf: null}, unit: {load: not-found, active: inactive, enabled: ''}}
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_START, redis-server.service]
    - [UNIT_ENABLE, redis-server.service]

converged_replica_needs_no_steps:
  deployment: {}
  steps: []

converts_empty_standalone_servers_to_replication:
  # All servers are empty primaries, so the inventory selects the primary.
  deployment:
    view:
      nodes:
        10.0.0.1 6379: {keys: 0, replicas: []}
        10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replication_id: other, previous_id: none, keys: 0}
        10.0.0.3 6379: {role: primary, upstream: null, is_link_up: false, replication_id: third, previous_id: none, keys: 0}
  state: {replicaof: ''}
  steps:
    - [REDIS_ATTACH_REPLICA, [10.0.0.1 6379, primary]]
    - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.1 6379]

empty_primary_recovers_from_replica:
  # The primary's machine was rebuilt, and the replicas are waiting for it.
  deployment:
    is: {me: 10.0.0.1 6379}
    view:
      nodes:
        10.0.0.1 6379: {is_reachable: false}
        10.0.0.2 6379: {is_link_up: false}
        10.0.0.3 6379: {is_link_up: false}
  state:
    files: {/etc/redis/redis.conf: null}
    unit: {active: inactive, enabled: disabled, pid: 0, started: 0}
    on_disk: null
    replicaof: null
    running: null
    running_version: null
  recovers_from: b
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_START, redis-server.service]
    - [UNIT_ENABLE, redis-server.service]

empty_primary_recovers_from_replica_with_most_keys:
  deployment:
    is: {me: 10.0.0.1 6379}
    view:
      nodes:
        10.0.0.1 6379: {is_reachable: false}
        10.0.0.2 6379: {is_link_up: false, keys: 3}
        10.0.0.3 6379: {is_link_up: false, keys: 9}
  state:
    files: {/etc/redis/redis.conf: null}
    unit: {active: inactive, enabled: disabled, pid: 0, started: 0}
    on_disk: null
    replicaof: null
    running: null
    running_version: null
  recovers_from: c
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_START, redis-server.service]
    - [UNIT_ENABLE, redis-server.service]

empty_primary_recovers_when_failover_is_impossible:
  # The primary's machine was rebuilt, and there are too few Sentinels for a failover.
  deployment:
    is: {mode: sentinel, me: 10.0.0.1 6379}
    view:
      nodes: {10.0.0.1 6379: {is_reachable: false, error: it does not run}}
      sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [], flags: [master]}}
  state:
    files: {/etc/redis/redis.conf: null}
    unit: {active: inactive, enabled: disabled, pid: 0, started: 0}
    on_disk: null
    replicaof: null
    running: null
    running_version: null
  recovers_from: b
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_START, redis-server.service]
    - [UNIT_ENABLE, redis-server.service]

first_run_starts_initial_primary:
  deployment:
    is: {initial: 10.0.0.2 6379}
    view: {nodes: {10.0.0.1 6379: {is_reachable: false}, 10.0.0.2 6379: {is_reachable: false}, 10.0.0.3 6379: {is_reachable: false}}}
  state:
    files: {/etc/redis/redis.conf: null}
    unit: {active: inactive, enabled: disabled, pid: 0, started: 0}
    on_disk: null
    replicaof: null
    running: null
    running_version: null
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_START, redis-server.service]
    - [UNIT_ENABLE, redis-server.service]

follows_manually_promoted_primary:
  # a is down and c was promoted manually, so b follows c.
  deployment:
    view:
      nodes:
        10.0.0.1 6379: {is_reachable: false}
        10.0.0.2 6379: {is_link_up: false}
        10.0.0.3 6379: {role: primary, upstream: null, replication_id: two, previous_id: one, fork_offset: 101, replicas: []}
  steps:
    - [REDIS_ATTACH_REPLICA, [10.0.0.3 6379, 10.0.0.1 6379]]
    - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.3 6379]

leaves_running_replica_alone_when_primary_is_undeclared:
  # The deployment check reports the undeclared primary.
  deployment:
    is: {mode: sentinel}
    view: {sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.9 6379, replicas: [], flags: [master]}}}
  steps: []

new_replica_follows_current_primary:
  # The initial primary is no longer the primary.
  deployment:
    is: {initial: 10.0.0.3 6379}
    view: {nodes: {10.0.0.2 6379: {is_reachable: false}}}
  state:
    files: {/etc/redis/redis.conf: null}
    unit: {active: inactive, enabled: disabled, pid: 0, started: 0}
    on_disk: null
    replicaof: null
    running: null
    running_version: null
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.1 6379]
    - [UNIT_START, redis-server.service]
    - [UNIT_ENABLE, redis-server.service]

refuses_changes_during_failover:
  deployment:
    is: {mode: sentinel}
    view: {sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [], flags: [master, failover_in_progress]}}}
  refused: [SENTINEL_FAILOVER_IN_PROGRESS, cache]

refuses_new_host_when_primary_is_undeclared:
  deployment:
    is: {mode: sentinel}
    view:
      nodes: {10.0.0.2 6379: {is_reachable: false, error: it does not run}}
      sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.9 6379, replicas: [], flags: [master]}}
  state:
    files: {/etc/redis/redis.conf: null}
    unit: {active: inactive, enabled: disabled, pid: 0, started: 0}
    on_disk: null
    replicaof: null
    running: null
    running_version: null
  refused: [REDIS_PRIMARY_UNKNOWN, cache]

refuses_previous_primary_with_diverged_writes:
  # Without Sentinel, the operator must decide which writes to keep.
  deployment:
    view:
      nodes:
        10.0.0.1 6379: {replication_id: two, previous_id: one, fork_offset: 90}
        10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replication_id: one, previous_id: none, keys: 7, offset: 95}
  state: {replicaof: ''}
  refused: [REDIS_REPLICA_HAS_KEYS, 7]

refuses_to_attach_server_with_keys_to_stopped_initial_primary:
  # The deployment is new, but two of its servers already have keys.
  deployment:
    view:
      nodes:
        10.0.0.1 6379: {is_reachable: false, error: it does not run}
        10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replication_id: other, previous_id: none, keys: 12}
        10.0.0.3 6379: {role: primary, upstream: null, is_link_up: false, replication_id: more, previous_id: none, keys: 5, replicas: []}
  state: {replicaof: ''}
  refused: [REDIS_REPLICA_KEYS_UNVERIFIED, 12, a]

refuses_to_attach_server_with_keys_to_unreachable_primary:
  # c replicates a, which is down. b has its own replication ID, and a would overwrite its keys on returning.
  deployment:
    view:
      nodes:
        10.0.0.1 6379: {is_reachable: false, error: no route}
        10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replication_id: other, previous_id: none, keys: 12}
        10.0.0.3 6379: {is_link_up: false}
  state: {replicaof: ''}
  refused: [REDIS_REPLICA_KEYS_UNVERIFIED, 12, a, no route]

refuses_to_overwrite_keys_with_other_replication_id:
  # A lower offset means nothing when the replication IDs differ.
  deployment:
    view:
      nodes:
        10.0.0.1 6379: {replication_id: two, previous_id: one, fork_offset: 96}
        10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replication_id: other, previous_id: one, keys: 12, offset: 5}
  state: {replicaof: ''}
  refused: [REDIS_REPLICA_HAS_KEYS, 12, cache, a]

refuses_to_start_replica_while_failover_is_pending:
  deployment:
    is: {mode: sentinel}
    view:
      nodes: {10.0.0.1 6379: {is_reachable: false, error: no route}, 10.0.0.2 6379: {is_reachable: false, error: it does not run}}
      sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [], flags: [master, s_down]}}
  state: {running: null, running_version: null, unit: {active: inactive, pid: 0, started: 0}, has_data_files: true}
  refused: [SENTINEL_FAILOVER_PENDING, a, cache, no route]

refuses_to_turn_server_with_own_keys_into_replica:
  deployment:
    view: {nodes: {10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replication_id: other, previous_id: none, keys: 12}}}
  state: {replicaof: ''}
  refused: [REDIS_REPLICA_HAS_KEYS, 12, cache, a]

refuses_two_primaries_with_replicas:
  # The inventory cannot determine which primary has the valid data.
  deployment:
    view: {nodes: {10.0.0.3 6379: {role: primary, upstream: null, replicas: [10.0.0.2 6379]}}}
  refused: [REDIS_MULTIPLE_PRIMARIES, cache, [a, c]]

refuses_when_sentinels_disagree_on_primary:
  deployment:
    is: {mode: sentinel}
    view:
      sentinels:
        10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [], flags: [master]}
        10.0.0.2 26379: {is_reachable: true, primary: 10.0.0.3 6379, replicas: [], flags: [master]}
  refused: [SENTINEL_PRIMARY_DISAGREEMENT, [a, c]]

replica_of_previous_primary_follows_new_primary:
  # The Sentinels report c as the primary.
  deployment:
    is: {mode: sentinel}
    view:
      nodes:
        10.0.0.1 6379: {role: replica, upstream: 10.0.0.3 6379, replicas: []}
        10.0.0.3 6379: {role: primary, upstream: null, replicas: [10.0.0.1 6379]}
      sentinels:
        10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.3 6379, replicas: [], flags: [master]}
  steps:
    - [REDIS_ATTACH_REPLICA, [10.0.0.3 6379, 10.0.0.1 6379]]
    - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.3 6379]

rewrites_stale_file_of_promoted_replica:
  # CONFIG REWRITE failed at the promotion. A restart would make it a replica of a dead host.
  deployment:
    is: {mode: sentinel}
    view:
      nodes:
        10.0.0.1 6379: {is_reachable: false}
        10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replicas: [10.0.0.3 6379]}
        10.0.0.3 6379: {upstream: 10.0.0.2 6379}
      sentinels: {10.0.0.2 26379: {is_reachable: true, primary: 10.0.0.2 6379, replicas: [], flags: [master]}}
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]

sentinel_primary_switches_over_before_restart:
  deployment:
    is: {mode: sentinel, me: 10.0.0.1 6379}
    view: {sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [], flags: [master]}}}
  spec: {immutable: {'6.0': [databases]}}
  state: {replicaof: '', running: {databases: '8'}}
  steps:
    - [REDIS_SWITCH_OVER]
    - [UNIT_RESTART, redis-server.service, [databases, 8, 16]]

sentinel_primary_with_one_replica_switches_over_before_restart:
  deployment:
    is:
      mode: sentinel
      me: 10.0.0.1 6379
      nodes:
        - {host: a, address: 10.0.0.1, port: 6379}
        - {host: b, address: 10.0.0.2, port: 6379}
    view: {sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [], flags: [master]}}}
  spec: {force_restart: true}
  state: {replicaof: ''}
  steps:
    - [REDIS_SWITCH_OVER]
    - [UNIT_RESTART, redis-server.service]

sentinel_primary_without_replica_restarts_directly:
  # There is no replica to switch over to.
  deployment:
    is:
      mode: sentinel
      me: 10.0.0.1 6379
      nodes: [{host: a, address: 10.0.0.1, port: 6379}]
    view: {sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [], flags: [master]}}}
  spec: {force_restart: true}
  state: {replicaof: ''}
  steps:
    - [UNIT_RESTART, redis-server.service]

sentinel_replica_restarts_without_switchover:
  deployment:
    is: {mode: sentinel}
    view: {sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [], flags: [master]}}}
  spec: {force_restart: true}
  steps:
    - [UNIT_RESTART, redis-server.service]

starts_empty_primary_when_replicas_are_empty:
  deployment:
    is: {me: 10.0.0.1 6379}
    view:
      nodes:
        10.0.0.1 6379: {is_reachable: false}
        10.0.0.2 6379: {is_link_up: false, keys: 0}
        10.0.0.3 6379: {is_link_up: false, keys: 0}
  state:
    unit: {active: inactive, pid: 0, started: 0}
    replicaof: ''
    running: null
    running_version: null
  steps:
    - [UNIT_START, redis-server.service]

starts_from_existing_file_when_all_members_are_stopped:
  # After a power failure, the files decide the roles. The initial primary is irrelevant.
  deployment:
    is: {initial: 10.0.0.2 6379}
    view: {nodes: {10.0.0.1 6379: {is_reachable: false}, 10.0.0.2 6379: {is_reachable: false}, 10.0.0.3 6379: {is_reachable: false}}}
  state:
    unit: {active: inactive, pid: 0, started: 0}
    running: null
    running_version: null
    has_data_files: true
  steps:
    - [UNIT_START, redis-server.service]

starts_stopped_primary_when_failover_is_impossible:
  # There are too few Sentinels for a failover.
  deployment:
    is: {mode: sentinel, me: 10.0.0.1 6379}
    view:
      nodes: {10.0.0.1 6379: {is_reachable: false, error: it does not run}}
      sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [], flags: [master, s_down, o_down]}}
  state:
    unit: {active: inactive, pid: 0, started: 0}
    running: null
    running_version: null
    replicaof: ''
    has_data_files: true
    data: {has_data: true, keys: 7, replication_id: one, offset: 100}
  steps:
    - [UNIT_START, redis-server.service]

starts_stopped_primary_with_its_data:
  deployment:
    is: {me: 10.0.0.1 6379}
    view:
      nodes:
        10.0.0.1 6379: {is_reachable: false}
        10.0.0.2 6379: {is_link_up: false}
        10.0.0.3 6379: {is_link_up: false}
  state:
    unit: {active: inactive, pid: 0, started: 0}
    replicaof: ''
    running: null
    running_version: null
    has_data_files: true
    data: {has_data: true, keys: 7, replication_id: one, offset: 100}
  steps:
    - [UNIT_START, redis-server.service]

starts_stopped_replica_when_primary_is_undeclared:
  # Its redis.conf names the primary to follow.
  deployment:
    is: {mode: sentinel}
    view:
      nodes: {10.0.0.2 6379: {is_reachable: false, error: it does not run}}
      sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.9 6379, replicas: [], flags: [master]}}
  state: {running: null, running_version: null, unit: {active: inactive, pid: 0, started: 0}}
  steps:
    - [UNIT_START, redis-server.service]
