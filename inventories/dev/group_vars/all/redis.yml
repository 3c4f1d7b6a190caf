---
# redis_config overrides the baseline for the whole development environment, in redis.conf syntax.
# Replace this password: runs refuse it. Staging and production keep their passwords in a vault.
redis_password: development-password-only
redis_config:
  maxmemory: 64mb
  loglevel: verbose
# The application's login. It can run caches, locks and job queues, and cannot administer Redis.
redis_users:
  - name: chat
    password: development-password-only-of-the-application
