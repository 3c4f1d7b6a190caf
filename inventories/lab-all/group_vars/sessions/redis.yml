---
# A second instance on one of the cache machines. Sessions must survive a restart, so AOF is on and eviction is off.
redis_deployment: sessions
redis_instance: sessions
redis_port: 6380
redis_group_config:
  maxmemory-policy: noeviction
  appendonly: true
