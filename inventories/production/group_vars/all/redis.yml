---
# redis_config overrides the baseline for all of production, in redis.conf syntax.
redis_password: "{{ vault_redis_password }}"
# Clients use this password to discover the primary.
redis_sentinel_password: "{{ vault_redis_sentinel_password }}"
redis_tls: required
# The deployments share their Sentinels, and so one certificate authority.
redis_ca_dir: "{{ inventory_dir }}/.cistern-pki/redis/shared"
# Applications log in as a user in redis_users.
redis_default_user: false
# The series of Ubuntu 26.04 and Debian 13.
redis_version: "8.0"
redis_package_hold: true
redis_config:
  maxmemory: 4gb
  slowlog-log-slower-than: 5000
