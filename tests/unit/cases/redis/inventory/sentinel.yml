accepts_five_sentinels:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
  sentinel_hosts: {a: null, b: null, c: null, d: {machine: 10.0.0.4}, e: {machine: 10.0.0.5}}

accepts_one_promotable_replica_of_two:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel}
  hosts:
    a: {machine: 10.0.0.1}
    b: {machine: 10.0.0.2, says: {redis_host_config: {replica-priority: 1, replica-announced: 'yes'}}}
    c: {machine: 10.0.0.3, says: {redis_host_config: {replica-priority: 0}}}

accepts_quorum_equal_to_sentinel_count:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel, redis_sentinel_quorum: 3}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}

accepts_replica_priority_zero_without_sentinel:
  # Without Sentinel, promotion is always manual.
  common: {redis_mode: replication}
  hosts:
    a: {machine: 10.0.0.1}
    b: {machine: 10.0.0.2, says: {redis_host_config: {replica-priority: 0}}}

accepts_valid_sentinel_deployment:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}

rejects_all_sentinels_on_one_machine:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel}
  hosts:
    a: {machine: 10.0.0.1}
    b: {machine: 10.0.0.1, says: {redis_instance: two, redis_port: 6380}}
    c: {machine: 10.0.0.1, says: {redis_instance: three, redis_port: 6381}}
  errors:
    - [SENTINEL_SINGLE_MACHINE, cache, 10.0.0.1, redis_sentinel]

rejects_misspelled_name_in_sentinel_deployments:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
  sentinel_hosts: {d: {machine: 10.0.0.4, says: {redis_sentinel_deployments: [cash]}}}
  errors:
    - [SENTINEL_DEPLOYMENT_UNKNOWN, redis_sentinel_deployments, redis_mode, cash, '[d]']

rejects_negative_quorum:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel, redis_sentinel_quorum: -1}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
  errors:
    - [SENTINEL_QUORUM_INVALID, cache, redis_sentinel_quorum, -1, 3, 1]

rejects_quorum_above_sentinel_count:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel, redis_sentinel_quorum: 4}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
  errors:
    - [SENTINEL_QUORUM_INVALID, cache, redis_sentinel_quorum, 4, 3, 1]

rejects_renaming_command_needed_by_sentinel:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel, redis_group_config: {rename-command: 'SLAVEOF ""'}}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
  errors:
    - [REDIS_RENAME_REQUIRED_COMMAND, rename-command, redis_group_config, Sentinel, SLAVEOF]

rejects_sentinel_for_standalone_deployment:
  hosts: {a: {machine: 10.0.0.1}}
  sentinel_hosts: {d: {machine: 10.0.0.4, says: {redis_sentinel_deployments: [cache]}}}
  errors:
    - [SENTINEL_DEPLOYMENT_UNKNOWN, redis_sentinel_deployments, redis_mode, cache, '[d]']

rejects_sentinel_for_unknown_deployment:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
  sentinel_hosts: {d: {machine: 10.0.0.4, says: {redis_sentinel_deployments: [cash]}}}
  errors:
    - [SENTINEL_DEPLOYMENT_UNKNOWN, redis_sentinel_deployments, redis_mode, cash, '[d]']

rejects_two_sentinels_on_one_machine:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel}
  hosts:
    a: {machine: 10.0.0.1}
    b: {machine: 10.0.0.1, says: {redis_instance: two, redis_port: 6380}}
    c: {machine: 10.0.0.3}
  sentinel_hosts: {a: {}, b: {}, c: {}}
  errors:
    - [SENTINEL_DUPLICATE_ON_MACHINE, cache, redis_sentinel]

rejects_unknown_and_non_numeric_sentinel_settings:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel, redis_sentinel_config: {down-after: 5, failover-timeout: soon}}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
  errors:
    - [VAR_UNKNOWN_KEY, cache, redis_sentinel_config, down-after,
       'down-after-milliseconds, failover-timeout, parallel-syncs, master-reboot-down-after-period']
    - [VAR_OUT_OF_RANGE, cache, redis_sentinel_config, failover-timeout, [1, soon]]

rejects_zero_and_boolean_sentinel_settings:
  common:
    redis_password: long.enough.for.all
    redis_mode: sentinel
    redis_sentinel_config: {parallel-syncs: 1, down-after-milliseconds: 0, failover-timeout: true}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
  errors:
    - [VAR_OUT_OF_RANGE, cache, redis_sentinel_config, down-after-milliseconds, [1, 0]]
    - [VAR_OUT_OF_RANGE, cache, redis_sentinel_config, failover-timeout, [1, 'True']]

validates_variables_of_sentinel_only_host:
  hosts:
    a: {machine: 10.0.0.1, says: {redis_mode: sentinel, redis_password: long.enough.for.all}}
    b: {machine: 10.0.0.2, says: {redis_mode: sentinel, redis_password: long.enough.for.all}}
    c: {machine: 10.0.0.3, says: {redis_mode: sentinel, redis_password: long.enough.for.all, redis_portt: 6380}}
  sentinel_hosts:
    a: null
    c: null
    d: {machine: 10.0.0.4, says: {redis_password: long.enough.for.all, redis_confg: {}, redis_sentinel_port: many}}
  errors:
    - [VAR_WRONG_TYPE, redis_sentinel_port, many, '[d]']
    - [VAR_UNKNOWN, redis_confg, redis_config, '[d]']
    - [VAR_UNKNOWN, redis_portt, redis_port, '[c]']

warns_of_even_number_of_sentinels:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}, d: {machine: 10.0.0.4}}
  warnings:
    - [SENTINEL_COUNT_EVEN, cache, 4, 3]

warns_of_quorum_of_one:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel, redis_sentinel_quorum: 1}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
  warnings:
    - [SENTINEL_QUORUM_ONE, cache, redis_sentinel_quorum, 1]

warns_of_sentinel_mode_with_single_instance:
  # There is no additional warning that no replica is promotable.
  common: {redis_password: long.enough.for.all, redis_mode: sentinel, redis_group_config: {min-replicas-to-write: 0, replica-priority: 0}}
  hosts: {a: {machine: 10.0.0.1}}
  sentinel_hosts: {a: null, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
  warnings:
    - [REDIS_SINGLE_INSTANCE, cache, '[a]']

warns_of_two_sentinels_and_single_replica:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
  warnings:
    - [REDIS_MIN_REPLICAS_NO_SPARE, cache, min-replicas-to-write, 1, 'min-replicas-to-write: 0', redis_group_config]
    - [SENTINEL_COUNT_TOO_LOW, cache, 2, 3]

warns_when_no_replica_is_promotable:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel}
  hosts:
    a: {machine: 10.0.0.1}
    b: {machine: 10.0.0.2, says: {redis_host_config: {replica-priority: 0}}}
    c: {machine: 10.0.0.3, says: {redis_host_config: {replica-announced: false}}}
  warnings:
    - [REDIS_NO_PROMOTABLE_REPLICA, cache, replica-priority, 0, replica-announced, 'b, c']

warns_when_only_replica_has_slave_priority_zero:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel, redis_group_config: {min-replicas-to-write: 0}}
  hosts:
    a: {machine: 10.0.0.1}
    b: {machine: 10.0.0.2, says: {redis_host_config: {slave-priority: '0'}}}
  sentinel_hosts: {a: null, b: null, c: {machine: 10.0.0.3}}
  warnings:
    - [REDIS_NO_PROMOTABLE_REPLICA, cache, replica-priority, 0, replica-announced, b]
