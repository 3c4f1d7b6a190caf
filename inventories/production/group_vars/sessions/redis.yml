---
# A crash may lose at most one second of sessions, so AOF is on and eviction is off.
redis_deployment: sessions
redis_mode: sentinel
redis_instance: sessions
redis_port: 6380
redis_users:
  - name: sessions
    password: "{{ vault_redis_sessions_password }}"
# These override redis_config in group_vars/all/redis.yml.
redis_group_config:
  maxmemory: 1gb
  maxmemory-policy: noeviction
  appendonly: true
  appendfsync: everysec
