# The oldest that the README names, and the newest: Redis 6.0, its exporters and systemd as Debian 11 has them, on Python 3.9, under Sentinel.
all:
  vars:
    cistern_monitoring: true
    lab_network: oldest
    lab_subnet: 10.213.12.0/24
    # no blank and no quote, which Sentinel cannot keep; all else may be in it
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
            # a Sentinel of that time has no users, so that an exporter cannot ask it
            monitoring_sentinels: false
            redis_users: [{name: chat, cache: true, password: throw-away-3-of-the-chat}]
            cache_families:
              user_profile:
                warm: {file: "{{ inventory_dir }}/user_profiles.jsonl"}
            # short, so that a test waits for seconds
            redis_sentinel_config: {down-after-milliseconds: 1500, failover-timeout: 10000}
          hosts:
            redis1: {ansible_host: 10.213.12.11, lab_suite: bullseye}
            redis2: {ansible_host: 10.213.12.12, lab_suite: bullseye}
            redis3: {ansible_host: 10.213.12.13, lab_suite: bullseye}
    app:
      vars: {app_env_deployment: cache, app_env_path: /srv/app/.env, app_env_owner: ops, app_env_group: ops, app_env_redis_user: chat}
      hosts:
        redis1:
    # one machine is the newest that there is: it watches, and a test makes a controller of it
    monitoring:
      hosts:
        newest1: {ansible_host: 10.213.12.21, lab_suite: trixie}
