# The hosts of tests/drill/citus_ha_application.py: a coordinator and a worker, each with a standby, and the example application.
all:
  vars:
    lab_network: citus-ha-app
    lab_subnet: 10.213.45.0/24
    lab_suite: bookworm
  children:
    citus:
      vars:
        citus_ha: true
        citus_apt_repository:
          uri: http://10.213.45.10:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ inventory_dir }}/../../lab/.state/citus-archive-{{ lab_network }}.asc"
        citus_password: throw-away-1-of-the-drill
        citus_client_networks: [10.213.45.10/32]
        citus_ca_dir: "{{ inventory_dir }}/../../lab/.state/citus-ca-{{ lab_network }}"
        citus_config: {shared_buffers: 32MB}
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
            coord1: {ansible_host: 10.213.45.11}
            coord2: {ansible_host: 10.213.45.12}
        citus_worker:
          hosts:
            worker1a: {ansible_host: 10.213.45.21, citus_group: 1}
            worker1b: {ansible_host: 10.213.45.22, citus_group: 1}
    citus_etcd:
      hosts:
        coord1:
        coord2:
        worker1a:
    redis:
      hosts:
        app1: {ansible_host: 10.213.45.10, redis_password: throw-away-2-of-the-drill, redis_bind: [127.0.0.1, 10.213.45.10]}
    # Has the cache policy of the shipped inventories.
    chat_cache:
      hosts:
        app1:
    app:
      vars:
        app_example: true
        app_env_owner: chat
        app_env_group: chat
        app_env_restart: chat.service
        app_env: {SESSION_KEY: throw-away-3-of-the-drill-for-sessions}
      hosts:
        app1:
    archive:
      hosts:
        app1:
