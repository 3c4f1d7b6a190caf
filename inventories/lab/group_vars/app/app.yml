---
# The example application, examples/chat. Its session key is a throwaway, like the lab's passwords.
app_example: true
app_env_deployment: cache
app_env_redis_user: chat
app_env_owner: chat
app_env_group: chat
app_env_restart: chat.service
app_env:
  REDIS_MAX_CONNECTIONS: 20
  REDIS_RETRY_ON_TIMEOUT: true
  CACHE_ENABLED: true
  SESSION_KEY: 'lab "only" #5 \ it''s für dich'
