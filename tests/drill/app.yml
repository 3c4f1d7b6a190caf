# Extends ../../molecule/redis_cluster/inventory.yml.
# Added to the cluster inventory: the spare machine becomes an application host and receives a .env file.
all:
  children:
    app:
      vars:
        app_env_deployment: feed
        app_env_redis_user: app
        app_env_path: /srv/app/.env
        app_env_owner: ops
        app_env_group: ops
      hosts:
        feed7:
