---
# The application's .env, written by cistern.core.app_env.
app_env_redis_user: chat
