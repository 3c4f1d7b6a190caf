common: {redis_password: long.enough.for.all, redis_mode: sentinel, redis_group_config: {min-replicas-to-write: 0}}
hosts:
  a: {machine: 10.0.0.1}
  b: {machine: 10.0.0.2, says: {redis_host_config: {slave-priority: '0'}}}
sentinel_hosts: {a: null, b: null, c: {machine: 10.0.0.3}}
warnings:
  - [REDIS_NO_PROMOTABLE_REPLICA, cache, replica-priority, 0, replica-announced, b]
