# There is no additional warning that no replica is promotable.
common: {redis_password: long.enough.for.all, redis_mode: sentinel, redis_group_config: {min-replicas-to-write: 0, replica-priority: 0}}
hosts: {a: {machine: 10.0.0.1}}
sentinel_hosts: {a: null, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
warnings:
  - [REDIS_SINGLE_INSTANCE, cache, '[a]']
