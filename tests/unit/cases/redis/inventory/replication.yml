accepts_min_replicas_to_write_equal_to_replica_count:
  common: {redis_mode: replication, redis_group_config: {min-replicas-to-write: 2}}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}

accepts_ping_period_below_repl_timeout:
  common: {redis_mode: replication, redis_group_config: {repl-ping-replica-period: 59}}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}

rejects_ping_period_equal_to_default_repl_timeout:
  common: {redis_mode: replication, redis_group_config: {repl-ping-replica-period: 60}}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
  errors:
    - [REDIS_REPL_TIMEOUT_SHORT, cache, repl-timeout, 60, repl-ping-replica-period]

rejects_renaming_command_needed_by_replication:
  common: {redis_mode: replication, redis_group_config: {rename-command: ['FLUSHALL ""', 'psync x']}}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
  errors:
    - [REDIS_RENAME_REQUIRED_COMMAND, rename-command, redis_group_config, replication, PSYNC]

rejects_repl_timeout_equal_to_default_ping_period:
  common: {redis_mode: replication, redis_group_config: {repl-timeout: 10}}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
  errors:
    - [REDIS_REPL_TIMEOUT_SHORT, cache, repl-timeout, redis_group_config, 10, repl-ping-replica-period]

rejects_two_initial_primaries:
  common: {redis_mode: replication}
  hosts:
    a: {machine: 10.0.0.1, says: {redis_initial_primary: a}}
    b: {machine: 10.0.0.2, says: {redis_initial_primary: b}}
  errors:
    - [VAR_DIFFERS_BETWEEN_HOSTS, cache, redis_initial_primary, group_vars]

rejects_unknown_initial_primary:
  common: {redis_mode: replication, redis_initial_primary: d}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
  errors:
    - [REDIS_INITIAL_PRIMARY_UNKNOWN, cache, redis_initial_primary, d]

rejects_unsatisfiable_min_replicas_to_write:
  common: {redis_mode: replication, redis_group_config: {min-replicas-to-write: 3}}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
  errors:
    - [REDIS_MIN_REPLICAS_UNSATISFIABLE, cache, min-replicas-to-write, [3, 2]]

warns_of_replication_with_single_instance:
  common: {redis_mode: replication}
  hosts: {a: {machine: 10.0.0.1}}
  warnings:
    - [REDIS_SINGLE_INSTANCE, cache, '[a]']

warns_of_replication_without_persistence:
  common: {redis_mode: replication, redis_group_config: {save: []}}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
  warnings:
    - [REDIS_PERSISTENCE_DISABLED, cache, appendonly, down-after-milliseconds]

accepts_external_primary_without_login:
  common: {redis_external_primary: {host: old.example.net}}
  hosts: {a: {machine: 10.0.0.1}}

accepts_external_primary_with_ipv6_address:
  common: {redis_external_primary: {host: "2001:db8::1", password: redis}}
  hosts: {a: {machine: 10.0.0.1}}

rejects_external_primary_without_host:
  common: {redis_external_primary: {port: 6380}}
  hosts: {a: {machine: 10.0.0.1}}
  errors:
    - [VAR_INVALID_FORMAT, redis_external_primary, '[a]']

rejects_external_primary_with_port_in_host:
  common: {redis_external_primary: {host: "10.0.0.9:6379"}}
  hosts: {a: {machine: 10.0.0.1}}
  errors:
    - [VAR_INVALID_FORMAT, redis_external_primary, '[a]']

rejects_external_primary_with_invalid_port:
  common: {redis_external_primary: {host: old, port: 70000}}
  hosts: {a: {machine: 10.0.0.1}}
  errors:
    - [VAR_OUT_OF_RANGE, redis_external_primary, '[a]']

rejects_external_primary_user_without_password:
  common: {redis_external_primary: {host: old, user: copy}}
  hosts: {a: {machine: 10.0.0.1}}
  errors:
    - [VAR_MISSING_KEY, redis_external_primary, '[a]']

rejects_own_member_as_external_primary:
  common: {redis_external_primary: {host: 10.0.0.1}}
  hosts: {a: {machine: 10.0.0.1}}
  errors:
    - [REDIS_SOURCE_UNSUPPORTED, redis_external_primary, '[a]']

rejects_external_primary_for_several_standalone_instances:
  common: {redis_external_primary: {host: old}}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
  errors:
    - [REDIS_SOURCE_UNSUPPORTED, redis_external_primary]

rejects_external_primary_in_cluster_mode:
  common: {redis_mode: cluster, redis_cluster_replicas: 0, redis_external_primary: {host: old}}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
  errors:
    - [REDIS_SOURCE_UNSUPPORTED, redis_external_primary]
  warnings:
    - [CLUSTER_NO_REPLICAS]

rejects_external_primary_with_ca_path_and_without_own_tls:
  common: {redis_external_primary: {host: old, ca_certificate: ca.crt}}
  hosts: {a: {machine: 10.0.0.1}}
  errors:
    - [REDIS_SOURCE_UNSUPPORTED, redis_tls, '[a]']
    - [VAR_INVALID_FORMAT, redis_external_primary, '[a]']
