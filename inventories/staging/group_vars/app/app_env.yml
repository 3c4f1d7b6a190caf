---
# The application's .env, written by playbooks/app_env.yml.
app_env_deployment: cache
app_env_redis_user: chat
app_env_owner: chat
app_env_group: chat
