---
redis_deployment: cache
# The application's login. It can use the cache keys, and cannot administer Redis.
redis_users:
  - name: chat
    cache: true
    rules: +eval +scan
    password: development-password-only-of-the-application
