# Extends hosts.yml: the spare machines join as replicas, with Sentinel.
redis:
  vars:
    redis_mode: sentinel
    redis_initial_primary: cache1
  hosts:
    cache2:
    cache3:
