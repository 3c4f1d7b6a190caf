---
# The application's .env, written by playbooks/app_env.yml.
app_env_redis_user: chat
