---
# What differs from the baseline in all of development (redis_config), in the server's own spelling.
# Replace this password: runs refuse it. Staging and production keep their passwords in a vault.
redis_password: development-password-only
redis_config:
  maxmemory: 64mb
  loglevel: verbose
