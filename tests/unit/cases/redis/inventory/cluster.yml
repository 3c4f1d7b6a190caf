cluster_accepts_six_nodes_on_three_machines:
  common: {redis_mode: cluster, redis_password: long.enough.for.all}
  hosts:
    a1:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1}
    b1:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2}
    c1:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3}
    a2:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, redis_instance: second, redis_port: 6380}
    b2:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2, redis_instance: second, redis_port: 6380}
    c2:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3, redis_instance: second, redis_port: 6380}

cluster_rejects_bus_port_above_65535:
  common: {redis_mode: cluster, redis_password: long.enough.for.all}
  hosts:
    a1:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, redis_port: 60000}
    b1:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2}
    c1:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3}
    a2:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, redis_instance: second, redis_port: 6380}
    b2:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2, redis_instance: second, redis_port: 6380}
    c2:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3, redis_instance: second, redis_port: 6380}
  errors:
    - [CLUSTER_BUS_PORT_INVALID, cache, redis_port, a1, 70000, 10000, 55535, cluster-port, '7.0']

cluster_rejects_bus_port_used_by_other_instance:
  common: {redis_mode: cluster, redis_password: long.enough.for.all}
  hosts:
    a1:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1}
    b1:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2}
    c1:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3}
    a2:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, redis_instance: second, redis_port: 16379}
    b2:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2, redis_instance: second, redis_port: 6380}
    c2:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3, redis_instance: second, redis_port: 6380}
  errors:
    - [REDIS_PORT_DUPLICATE, redis_port, cluster-port, [16379, a1, 10.0.0.1], '[a1, a2]']

cluster_rejects_custom_announce_ip:
  common:
    redis_mode: cluster
    redis_password: long.enough.for.all
    redis_config: {cluster-announce-ip: 10.0.0.9}
  hosts:
    a1:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1}
    b1:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2}
    c1:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3}
    a2:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, redis_instance: second, redis_port: 6380}
    b2:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2, redis_instance: second, redis_port: 6380}
    c2:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3, redis_instance: second, redis_port: 6380}
  errors:
    - [REDIS_DIRECTIVE_MANAGED, cluster-announce-ip, redis_config, redis_address]

cluster_rejects_differing_passwords:
  common: {redis_mode: cluster, redis_password: long.enough.for.all}
  hosts:
    a1:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1}
    b1:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2}
    c1:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3}
    a2:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, redis_instance: second, redis_port: 6380}
    b2:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2, redis_instance: second, redis_port: 6380}
    c2:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3, redis_instance: second, redis_port: 6380, redis_password: another.one.of.one.host}
  errors:
    - [VAR_DIFFERS_BETWEEN_HOSTS, cache, redis_password, group_vars]

cluster_rejects_disabled_migrate_command:
  common:
    redis_mode: cluster
    redis_password: long.enough.for.all
    redis_group_config: {rename-command: ['MIGRATE ""']}
  hosts:
    a1:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1}
    b1:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2}
    c1:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3}
    a2:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, redis_instance: second, redis_port: 6380}
    b2:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2, redis_instance: second, redis_port: 6380}
    c2:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3, redis_instance: second, redis_port: 6380}
  errors:
    - [REDIS_RENAME_REQUIRED_COMMAND, rename-command, redis_group_config, MIGRATE]

cluster_rejects_multiple_databases:
  common:
    redis_mode: cluster
    redis_password: long.enough.for.all
    redis_config: {databases: 4, cluster-databases: 4}
  hosts:
    a1:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1}
    b1:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2}
    c1:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3}
    a2:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, redis_instance: second, redis_port: 6380}
    b2:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2, redis_instance: second, redis_port: 6380}
    c2:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3, redis_instance: second, redis_port: 6380}
  errors:
    - [CLUSTER_MULTIPLE_DATABASES, cache, databases, redis_config, 0]
    - [CLUSTER_MULTIPLE_DATABASES, cache, cluster-databases, redis_config, 0]

cluster_rejects_only_declared_directives_too_new_for_server:
  # Baseline directives that the server does not support are omitted instead.
  common: {redis_mode: cluster, redis_cluster_replicas: 0, redis_password: long.enough.for.all}
  hosts:
    a: {machine: 10.0.0.1, facts: {offered: '5:7.0.15-1~deb12u1'}, says: {redis_address: 10.0.0.1}}
    b: {machine: 10.0.0.2, facts: {offered: '5:7.0.15-1~deb12u1'}, says: {redis_address: 10.0.0.2}}
    c:
      machine: 10.0.0.3
      facts: {offered: '5:7.0.15-1~deb12u1'}
      says: {redis_address: 10.0.0.3, redis_host_config: {cluster-ping-interval: 500}}
  errors:
    - [REDIS_DIRECTIVE_TOO_NEW, cluster-ping-interval, redis_host_config, ['7.2', '7.0'], '[c]']
  warnings:
    - [CLUSTER_NO_REPLICAS, cache, redis_cluster_replicas, 0, 3, 1/3]

cluster_rejects_replacement_of_unknown_host:
  common: {redis_mode: cluster, redis_password: long.enough.for.all}
  hosts:
    a1:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, redis_cluster_replaces: z9}
    b1:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2}
    c1:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3}
    a2:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, redis_instance: second, redis_port: 6380}
    b2:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2, redis_instance: second, redis_port: 6380}
    c2:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3, redis_instance: second, redis_port: 6380}
  errors:
    - [CLUSTER_REPLACED_HOST_UNKNOWN, cache, redis_cluster_replaces, z9, a1]

cluster_rejects_replicaof:
  common:
    redis_mode: cluster
    redis_password: long.enough.for.all
    redis_config: {replicaof: 10.0.0.9 6379}
  hosts:
    a1:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1}
    b1:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2}
    c1:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3}
    a2:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, redis_instance: second, redis_port: 6380}
    b2:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2, redis_instance: second, redis_port: 6380}
    c2:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3, redis_instance: second, redis_port: 6380}
  errors:
    - [REDIS_DIRECTIVE_MANAGED, replicaof, redis_config]

cluster_rejects_standalone_mode_on_first_host:
  common: {redis_mode: cluster, redis_password: long.enough.for.all}
  hosts: {a: {machine: 10.0.0.1, says: {redis_mode: standalone}}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
  errors:
    - [VAR_DIFFERS_BETWEEN_HOSTS, cache, redis_mode, group_vars]

cluster_rejects_two_machines:
  common: {redis_mode: cluster, redis_password: long.enough.for.all}
  hosts:
    a1:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1}
    b1:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2}
    a2:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, redis_instance: second, redis_port: 6380}
    b2:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2, redis_instance: second, redis_port: 6380}
    a3:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, redis_instance: third, redis_port: 6381}
    b3:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2, redis_instance: third, redis_port: 6381}
  errors:
    - [CLUSTER_TOO_FEW_MACHINES, cache, [3, 2, 10.0.0.1]]

cluster_rejects_two_primaries:
  common: {redis_mode: cluster, redis_password: long.enough.for.all}
  hosts:
    a1:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1}
    b1:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2}
    c1:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3}
    a2:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, redis_instance: second, redis_port: 6380}
  errors:
    - [CLUSTER_TOO_FEW_PRIMARIES, cache, redis_cluster_replicas, [4, 1, 2, 6], redis_mode, standalone]

cluster_rejects_unsatisfiable_min_replicas_to_write:
  common:
    redis_mode: cluster
    redis_password: long.enough.for.all
    redis_group_config: {min-replicas-to-write: 2}
  hosts:
    a1:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1}
    b1:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2}
    c1:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3}
    a2:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, redis_instance: second, redis_port: 6380}
    b2:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2, redis_instance: second, redis_port: 6380}
    c2:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3, redis_instance: second, redis_port: 6380}
  errors:
    - [REDIS_MIN_REPLICAS_UNSATISFIABLE, cache, min-replicas-to-write, redis_group_config, redis_cluster_replicas, [2, 1]]

cluster_warns_of_disabled_persistence:
  common:
    redis_mode: cluster
    redis_password: long.enough.for.all
    redis_group_config: {save: ''}
  hosts:
    a1:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1}
    b1:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2}
    c1:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3}
    a2:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, redis_instance: second, redis_port: 6380}
    b2:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2, redis_instance: second, redis_port: 6380}
    c2:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3, redis_instance: second, redis_port: 6380}
  warnings:
    - [REDIS_PERSISTENCE_DISABLED, cache, appendonly, cluster-node-timeout]

cluster_warns_of_missing_replicas:
  common: {redis_mode: cluster, redis_password: long.enough.for.all, redis_cluster_replicas: 0}
  hosts:
    a1:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1}
    b1:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2}
    c1:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3}
  warnings:
    - [CLUSTER_NO_REPLICAS, cache, redis_cluster_replicas, 0, 3, 1/3]

cluster_warns_of_replica_in_same_zone_as_primary:
  common: {redis_mode: cluster, redis_password: long.enough.for.all}
  hosts:
    a1:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, redis_zone: x}
    b1:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2, redis_zone: x}
    c1:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3, redis_zone: y}
    a2:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, redis_instance: second, redis_port: 6380, redis_zone: x}
    b2:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2, redis_instance: second, redis_port: 6380, redis_zone: x}
    c2:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3, redis_instance: second, redis_port: 6380, redis_zone: y}
  warnings:
    - [CLUSTER_REPLICA_SAME_ZONE, cache, redis_zone, [b2, a1, 33 %]]

cluster_warns_of_short_node_timeout:
  common: {redis_mode: cluster, redis_cluster_replicas: 0, redis_config: {cluster-node-timeout: 10}}
  hosts:
    a: {machine: 10.0.0.1}
    b: {machine: 10.0.0.2}
    c: {machine: 10.0.0.3}
  warnings:
    - [REDIS_FAILURE_TIMEOUT_SHORT, cache, cluster-node-timeout, redis_config, 10, 1000]
    - [CLUSTER_NO_REPLICAS, cache, redis_cluster_replicas, 0, 3, 1/3]

rejects_redis_replace_outside_cluster_mode:
  common: {redis_mode: sentinel, redis_password: long.enough.for.all}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3, says: {redis_cluster_replaces: a}}}
  errors:
    - [REDIS_REPLACE_NEEDS_CLUSTER, redis_cluster_replaces, redis_mode, cluster, cistern.core.redis_remove, '[c]']

cluster_accepts_source_addresses_if_the_firewall_is_disabled:
  common: {redis_mode: cluster, redis_password: long.enough.for.all, redis_cluster_replicas: 0, cistern_firewall: false}
  hosts:
    a:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, firewall_source_addresses: [192.0.2.0/24]}
    b:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2}
    c:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3}
  warnings:
    - [CLUSTER_NO_REPLICAS]

cluster_rejects_an_invalid_source_address:
  common: {redis_mode: cluster, redis_password: long.enough.for.all, redis_cluster_replicas: 0}
  hosts:
    a:
      machine: 10.0.0.1
      says: {redis_address: 10.0.0.1, firewall_source_addresses: [gateway.example.com]}
    b:
      machine: 10.0.0.2
      says: {redis_address: 10.0.0.2}
    c:
      machine: 10.0.0.3
      says: {redis_address: 10.0.0.3}
  errors:
    - [FIREWALL_INVALID_NETWORK, firewall_source_addresses, gateway.example.com]
  warnings:
    - [CLUSTER_NO_REPLICAS]
