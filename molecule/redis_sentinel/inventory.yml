# Three machines each run a cache instance, a sessions instance and one Sentinel that monitors both deployments.
# redis4 runs the application and joins the cache through joined.yml.
all:
  vars:
    lab_network: sentinel
    lab_subnet: 10.213.5.0/24
    lab_suite: bookworm
    # Sentinel cannot store spaces or quotes in a password; all other characters are allowed.
    redis_password: 'throw-away#1\of$molecule{für}`dich`'
    redis_sentinel_password: 'throw-away#2\of$the{Sentinels}'
    redis_tls: required
    # Deployments that share a Sentinel have one CA.
    redis_ca_dir: "{{ __lab_state }}/pki/{{ lab_network }}"
    redis_default_user: false
    redis_users: [{name: chat, cache: true, password: 'throw-away#3 of "the" chat'}]
    cistern_firewall: true
    firewall_allow: [10.213.5.1]        # the controller, from which the tests connect
  children:
    # Has the cache policy of the shipped inventories.
    chat_cache:
      children:
        cache:
        sessions:
    redis:
      children:
        cache:
          vars:
            redis_deployment: cache
            redis_mode: sentinel
            redis_backup:
              # Each machine has its own repository. A replica takes the backup, so a restore must transfer it.
              repository: /srv/backup
              password: 'throw-away#4\of$the{repository}'
              # A scheduled backup would interfere with the tests.
              schedule: yearly
              verify: yearly
          hosts:
            redis1: {ansible_host: 10.213.5.11}
            redis2: {ansible_host: 10.213.5.12}
            redis3: {ansible_host: 10.213.5.13}
        sessions:
          vars:
            redis_deployment: sessions
            redis_mode: sentinel
            redis_sentinel_master_name: Sessions.Prod
            redis_instance: sessions
            redis_port: 6380
            redis_default_user: true
            redis_group_config: {maxmemory-policy: noeviction, appendonly: true}
          hosts:
            sessions1: {ansible_host: 10.213.5.11}
            sessions2: {ansible_host: 10.213.5.12}
            sessions3: {ansible_host: 10.213.5.13}
    redis_sentinel:
      hosts:
        redis1:
        redis2:
        redis3:
    app:
      vars:
        app_env_deployment: cache
        app_env_redis_user: chat
        app_env_path: /srv/app/.env
        app_env_owner: ops
        app_env_group: ops
      hosts:
        redis4:
    spare:
      hosts:
        redis4: {ansible_host: 10.213.5.14}
        # Not a Redis client, so the firewall must block it.
        outsider: {ansible_host: 10.213.5.15}
