---
# redis_config overrides the baseline for the whole development environment, in redis.conf syntax.
# Replace this password: runs refuse it. Staging and production keep their passwords in a vault.
redis_password: development-password-only
redis_config:
  maxmemory: 64mb
  loglevel: verbose
# The application's login. It can use the cache keys, and cannot administer Redis.
redis_users:
  - name: chat
    cache: true
    rules: +eval +scan
    password: development-password-only-of-the-application
