# Three Redis instances with Sentinel, two Citus nodes and a monitoring host, which serves the Citus packages. Two hosts run the example application.
all:
  vars:
    cistern_monitoring: true
    lab_network: monitoring
    lab_subnet: 10.213.9.0/24
    lab_suite: bookworm
    # Sentinel cannot store spaces or quotes in a password; all other characters are allowed.
    redis_password: 'throw-away#1\of$molecule{für}`dich`'
    redis_sentinel_password: 'throw-away#2\of$the{Sentinels}'
  children:
    redis:
      children:
        cache:
          vars:
            redis_deployment: cache
            redis_mode: sentinel
            # Short timeouts keep the failover tests fast.
            redis_sentinel_config: {down-after-milliseconds: 1500, failover-timeout: 10000}
            # A local repository on each machine, which causes a warning. The tests start the jobs.
            redis_backup: {repository: /srv/backup/cache, password: throw-away-4-of-molecule, schedule: yearly, verify: yearly}
            redis_users: [{name: chat, cache: true, rules: +eval, password: 'throw-away#5 of "the" chat'}]
            chat_policy: "{{ lookup('ansible.builtin.file', inventory_dir ~ '/group_vars/chat_cache.yml') | from_yaml }}"
            cache_ttls: "{{ chat_policy.cache_ttls }}"
            cache_events: "{{ chat_policy.cache_events }}"
            cache_families: "{{ chat_policy.cache_families | combine(warmed_families) }}"
            warmed_families:
              # The tests create this table and its reader.
              country:
                key: "country:{code}"
                type: string
                ttl: 1800
                warm: {sql: "SELECT code, row_to_json(c) AS value FROM nations c ORDER BY code", after: [failover]}
            cache_warm_database: {user: cache_reader}
            cache_warm_password: throw-away 6 of molecule
          hosts:
            redis1: {ansible_host: 10.213.9.11}
            redis2: {ansible_host: 10.213.9.12}
            redis3: {ansible_host: 10.213.9.13}
    citus:
      vars:
        citus_apt_repository:
          uri: http://10.213.9.31:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ inventory_dir }}/../../lab/.state/citus-archive-{{ lab_network }}.asc"
        citus_password: 'throw-away#3\of$molecule {für} "dich"'
        citus_client_networks: [10.213.9.0/24]
        citus_hba: [{database: chat, user: cache_reader, address: 10.213.9.0/24}]
        citus_ca_dir: "{{ inventory_dir }}/../../lab/.state/citus-ca-monitoring"
        citus_tables:
          countries: {type: reference}
          users: {column: user_id, shard_count: 4}
          unread_counters: {column: user_id, colocate_with: users}
          conversations: {column: conversation_id, colocate_with: conversation, shard_count: 4}
          conversation_members: {column: conversation_id, colocate_with: conversation}
          messages: {column: conversation_id, colocate_with: conversation}
        # A local repository on each node. The tests start the jobs.
        citus_backup:
          repository: {path: /srv/backup/citus}
          password: throw-away-5-of-molecule
          full: yearly
          differential: yearly
          restore_point: yearly
          verify: yearly
      children:
        citus_coordinator:
          hosts:
            coordinator: {ansible_host: 10.213.9.21}
        citus_worker:
          hosts:
            worker1: {ansible_host: 10.213.9.22}
    monitoring:
      vars:
        # Short scrape and notification intervals keep the tests fast. The tests run the receiver on the controller.
        monitoring_scrape_interval: 5s
        monitoring_receivers:
          - name: tests
            webhook_configs:
              - url: http://10.213.9.1:9799/alerts
                send_resolved: true
                http_config: {authorization: {credentials: a-secret-of-the-receiver}}
        monitoring_route: {group_by: [alertname, instance], group_wait: 1s, group_interval: 5s, repeat_interval: 10s}
      hosts:
        watch1: {ansible_host: 10.213.9.31}
    archive:
      hosts:
        watch1:
    app:
      vars:
        app_example: true
        app_env_redis_user: chat
        app_env_owner: chat
        app_env_group: chat
        app_env_restart: chat.service
        app_env: {SESSION_KEY: 'throw-away#4\of "the" $example'}
      hosts:
        watch1:
        redis3:
