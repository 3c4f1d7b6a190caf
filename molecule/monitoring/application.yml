# The hosts of tests/drill/application_events.py: Sentinel, two Citus nodes and the example application, without the CPU load of monitoring.
all:
  vars:
    lab_network: app
    lab_subnet: 10.213.18.0/24
    lab_suite: bookworm
    # Sentinel cannot store spaces or quotes in a password; all other characters are allowed.
    redis_password: 'throw-away#1\of$molecule{für}`dich`'
    redis_sentinel_password: 'throw-away#2\of$the{Sentinels}'
  children:
    # Has the cache policy of the shipped inventories.
    chat_cache:
      children:
        cache:
    redis:
      children:
        cache:
          vars:
            redis_deployment: cache
            redis_mode: sentinel
            redis_users: [{name: chat, cache: true, rules: +eval, password: 'throw-away#5 of "the" chat'}]
            redis_sentinel_config: {down-after-milliseconds: 2000}
          hosts:
            # These two share their machines with the application.
            cache1: {ansible_host: 10.213.18.31}
            cache2: {ansible_host: 10.213.18.32}
            cache3: {ansible_host: 10.213.18.13}
    citus:
      vars:
        citus_apt_repository:
          uri: http://10.213.18.31:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ inventory_dir }}/../../lab/.state/citus-archive-{{ lab_network }}.asc"
        citus_password: 'throw-away#3\of$molecule {für} "dich"'
        citus_client_networks: [10.213.18.0/24]
        citus_ca_dir: "{{ inventory_dir }}/../../lab/.state/citus-ca-app"
        citus_tables:
          countries: {type: reference}
          users: {column: user_id, shard_count: 4}
          unread_counters: {column: user_id, colocate_with: users}
          conversations: {column: conversation_id, colocate_with: conversation, shard_count: 4}
          conversation_members: {column: conversation_id, colocate_with: conversation}
          messages: {column: conversation_id, colocate_with: conversation}
      children:
        citus_coordinator:
          hosts:
            db1: {ansible_host: 10.213.18.21}
        citus_worker:
          hosts:
            # shares its machine with a Redis instance
            db2: {ansible_host: 10.213.18.13}
    app:
      vars:
        app_example: true
        app_env_redis_user: chat
        app_env_owner: chat
        app_env_group: chat
        app_env_restart: chat.service
        app_env: {SESSION_KEY: 'throw-away#4\of "the" $example'}
      hosts:
        app1: {ansible_host: 10.213.18.31}
        app2: {ansible_host: 10.213.18.32}
    archive:
      hosts:
        app1:
