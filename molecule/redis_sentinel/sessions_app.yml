# Extends inventory.yml with a second application, which connects to the sessions as the default user.
all:
  children:
    app:
      hosts:
        sessions_app: {ansible_host: 10.213.5.12, app_env_deployment: sessions, app_env_redis_user: ''}
