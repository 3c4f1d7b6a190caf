---
redis_deployment: cache
redis_mode: sentinel
redis_group_config:
  maxmemory: 512mb
# The application's login. It can use the cache keys, and cannot administer Redis.
redis_users:
  - name: chat
    cache: true
    rules: +eval +scan
    password: "{{ vault_redis_chat_password }}"
