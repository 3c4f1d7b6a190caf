# An addition to inventory.yml: an application on the first machine, for the password rotation test.
all:
  children:
    app:
      vars:
        app_env_redis_user: app
        app_env_path: /srv/app/.env
        app_env_owner: ops
        app_env_group: ops
      hosts:
        feed1:
