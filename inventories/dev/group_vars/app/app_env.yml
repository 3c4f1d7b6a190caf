---
# The application's .env, written by cistern.core.app_env.
app_env_redis_user: chat
app_env:
  REDIS_MAX_CONNECTIONS: 20
  REDIS_RETRY_ON_TIMEOUT: true
  CACHE_ENABLED: true
