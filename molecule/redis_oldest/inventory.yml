# The oldest supported versions: Redis 6.0 with Sentinel, and the exporters, systemd and Python 3.9 of Debian 11.
all:
  vars:
    cistern_monitoring: true
    lab_network: oldest
    lab_subnet: 10.213.12.0/24
    # Sentinel cannot store spaces or quotes in a password; all other characters are allowed.
    redis_password: 'throw-away#1\of$molecule{für}`dich`'
    redis_sentinel_password: 'throw-away#2\of$the{Sentinels}'
    redis_default_user: false
  children:
    redis:
      children:
        cache:
          vars:
            redis_deployment: cache
            redis_mode: sentinel
            # Sentinel 6.0 has no ACL users, so the exporter cannot log in.
            monitoring_scrape_sentinels: false
            redis_users: [{name: chat, cache: true, password: throw-away-3-of-the-chat}]
            cache_families:
              user_profile:
                key: user_profile:{user_id}
                type: string
                ttl: 1800
                warm: {file: "{{ inventory_dir }}/user_profiles.jsonl"}
              # The simulated application writes this key as `chat`, which can access only the declared families.
              unread_count: {key: "unread_count:{user_id}", type: string, ttl: 1800}
            # Short timeouts keep the failover tests fast.
            redis_sentinel_config: {down-after-milliseconds: 1500, failover-timeout: 10000}
          hosts:
            redis1: {ansible_host: 10.213.12.11, lab_suite: bullseye}
            redis2: {ansible_host: 10.213.12.12, lab_suite: bullseye}
            redis3: {ansible_host: 10.213.12.13, lab_suite: bullseye}
    app:
      vars: {app_env_deployment: cache, app_env_path: /srv/app/.env, app_env_owner: ops, app_env_group: ops, app_env_redis_user: chat}
      hosts:
        redis1:
    # This machine has the newest distribution. It runs Prometheus, and one test uses it as the controller.
    monitoring:
      hosts:
        newest1: {ansible_host: 10.213.12.21, lab_suite: trixie}
