applies_memory_headroom_per_instance:
  hosts:
    a: {machine: m, says: {redis_memory_headroom_percent: 0, redis_host_config: {maxmemory: 3gb}}, facts: {}}
    b: {machine: m, says: {redis_instance: two, redis_port: 6380, redis_memory_headroom_percent: 100, redis_host_config: {maxmemory: 512mb}}}

invalid_maxmemory_counts_as_unlimited_in_ram_check:
  hosts: {a: {machine: m, says: {redis_host_config: {maxmemory: much}}, facts: {}}}
  errors:
    - [VAR_INVALID_SIZE, maxmemory, redis_host_config, 256mb, much, '[a]']
  warnings:
    - [REDIS_MAXMEMORY_UNLIMITED, maxmemory, 0, m, '[a]']

rejects_invalid_maxmemory_in_replication:
  common: {redis_mode: replication}
  hosts:
    a: {machine: 10.0.0.1, says: {redis_host_config: {maxmemory: much}}}
    b: {machine: 10.0.0.2}
  errors:
    - [VAR_INVALID_SIZE, maxmemory, redis_host_config, 256mb, much, '[a]']
    - [REDIS_MAXMEMORY_MISMATCH, cache, maxmemory, [b, 256 MiB, a]]

rejects_limited_replica_of_unlimited_primary:
  common: {redis_mode: replication}
  hosts:
    a: {machine: 10.0.0.1, says: {redis_host_config: {maxmemory: 0}}}
    b: {machine: 10.0.0.2, says: {redis_host_config: {maxmemory: 4gb}}}
  errors:
    - [REDIS_MAXMEMORY_MISMATCH, cache, maxmemory, [b, 4096 MiB, a]]

rejects_limited_replica_when_primary_maxmemory_is_null:
  common: {redis_mode: replication}
  hosts:
    a: {machine: 10.0.0.1, says: {redis_host_config: {maxmemory: null}}}
    b: {machine: 10.0.0.2}
  errors:
    - [REDIS_MAXMEMORY_MISMATCH, cache, maxmemory, [b, 256 MiB, a]]

rejects_maxmemory_above_ram:
  hosts: {a: {machine: m, says: {redis_host_config: {maxmemory: 8gb}}, facts: {}}}
  errors:
    - [REDIS_MAXMEMORY_EXCEEDS_RAM, maxmemory, [8192 MiB, m, 4096 MiB], '[a]']

rejects_maxmemory_equal_to_ram:
  hosts: {a: {machine: m, says: {redis_host_config: {maxmemory: 4gb}}, facts: {}}}
  errors:
    - [REDIS_MAXMEMORY_EXCEEDS_RAM, maxmemory, [4096 MiB, m], '[a]']

rejects_non_numeric_memory_headroom:
  # The memory check falls back to the default headroom.
  hosts: {a: {machine: m, says: {redis_memory_headroom_percent: much, redis_host_config: {maxmemory: 3150mb}}, facts: {}}}
  errors:
    - [VAR_WRONG_TYPE, redis_memory_headroom_percent, much, '[a]']

rejects_replica_with_lower_maxmemory:
  common: {redis_mode: replication, redis_group_config: {maxmemory: 512mb}}
  hosts:
    a: {machine: 10.0.0.1}
    b: {machine: 10.0.0.2, says: {redis_host_config: {maxmemory: 256mb}}}
  errors:
    - [REDIS_MAXMEMORY_MISMATCH, cache, maxmemory, [b, 256 MiB, a, 512]]

rejects_total_maxmemory_of_instances_above_ram:
  hosts:
    a: {machine: m, says: {redis_host_config: {maxmemory: 2gb}}, facts: {}}
    b: {machine: m, says: {redis_instance: two, redis_port: 6380, redis_host_config: {maxmemory: 2gb}}, facts: {}}
  errors:
    - [REDIS_MEMORY_OVERCOMMITTED, maxmemory, redis_insufficient_memory_action, [m, 5324 MiB, 4096 MiB, warn]]

counts_the_replica_buffer:
  common: {redis_mode: replication, redis_group_config: {maxmemory: 3gb}}
  hosts:
    a: {machine: 10.0.0.1, facts: {}}
    b: {machine: 10.0.0.2}
  errors:
    - [REDIS_MEMORY_OVERCOMMITTED, maxmemory, [4377 MiB, 4096 MiB], '[a]']

uses_ram_reported_by_any_host_of_machine:
  hosts:
    a: {machine: m, says: {redis_insufficient_memory_action: warn, redis_host_config: {maxmemory: 2gb}}}
    b: {machine: m, says: {redis_insufficient_memory_action: warn, redis_instance: two, redis_port: 6380, redis_host_config: {maxmemory: 2gb}}, facts: {}}
    c: {machine: n, says: {redis_host_config: {maxmemory: 64gb}}}
  warnings:
    - [REDIS_MEMORY_OVERCOMMITTED, maxmemory, redis_insufficient_memory_action, [m, 5324 MiB, 4096 MiB, warn], '[a, b]']

warn_policy_allows_memory_overcommit:
  hosts:
    a: {machine: m, says: {redis_insufficient_memory_action: warn, redis_host_config: {maxmemory: 4000mb}}, facts: {}}
  warnings:
    - [REDIS_MEMORY_OVERCOMMITTED, maxmemory, redis_insufficient_memory_action, [m, 5200 MiB, 4096 MiB, warn], '[a]']

warns_of_unlimited_maxmemory:
  hosts: {a: {machine: m, says: {redis_host_config: {maxmemory: 0}}, facts: {}}}
  warnings:
    - [REDIS_MAXMEMORY_UNLIMITED, maxmemory, 0, m, '[a]']

warns_of_unlimited_memory_when_maxmemory_is_null:
  # null removes the baseline value.
  hosts: {a: {machine: m, says: {redis_host_config: {maxmemory: null}}, facts: {}}}
  warnings:
    - [REDIS_MAXMEMORY_UNLIMITED, maxmemory, 0, m, '[a]']

rejects_maxmemory_above_the_limit_of_the_unit:
  hosts: {a: {machine: m, facts: {unit_memory_mb: {redis-server.service: 256}}}}
  errors:
    - [REDIS_MAXMEMORY_EXCEEDS_RAM, maxmemory, [redis-server.service, 256 MiB], '[a]']

requires_headroom_within_the_limit_of_the_unit:
  hosts: {a: {machine: m, facts: {unit_memory_mb: {redis-server.service: 260}}}}
  errors:
    - [REDIS_MEMORY_OVERCOMMITTED, maxmemory, [redis-server.service, 260 MiB], '[a]']

accepts_maxmemory_within_the_limit_of_the_unit:
  hosts: {a: {machine: m, facts: {unit_memory_mb: {redis-server.service: 1024, other.service: 10}}}}
