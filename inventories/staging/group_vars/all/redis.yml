---
# redis_config overrides the baseline for all of staging, in redis.conf syntax.
redis_password: "{{ vault_redis_password }}"
# Clients use this password to discover the primary.
redis_sentinel_password: "{{ vault_redis_sentinel_password }}"
redis_config:
  maxmemory: 512mb
