---
# The default keys of every .env file. The variable app_env overrides them.
REDIS_MAX_CONNECTIONS: 20
REDIS_RETRY_ON_TIMEOUT: true
CACHE_ENABLED: true
