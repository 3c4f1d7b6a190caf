# The primaries of Redis and of the Citus coordinator share node1 or node2, so that one fault hits both.
# app1 has HAProxy 2.6 and serves the Citus packages. app2 has HAProxy 3.0.
all:
  vars:
    lab_network: clients
    lab_subnet: 10.213.47.0/24
    lab_suite: bookworm
  children:
    redis:
      vars:
        redis_deployment: jobs
        redis_mode: sentinel
        redis_password: throw-away-1-of-the-clients
        redis_sentinel_password: throw-away-2-of-the-clients
        redis_group_config: {maxmemory: 64mb, maxmemory-policy: noeviction, appendonly: true}
        redis_users:
          - {name: app, password: 'throw-away#3\of$the:clients@/?%41+&{für}'}
      hosts:
        node1: {ansible_host: 10.213.47.11}
        node2: {ansible_host: 10.213.47.12}
        node3: {ansible_host: 10.213.47.13, redis_host_config: {replica-priority: 200}}
    citus:
      vars:
        citus_ha: true
        citus_apt_repository:
          uri: http://10.213.47.21:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ inventory_dir }}/../../lab/.state/citus-archive-{{ lab_network }}.asc"
        citus_ca_dir: "{{ __lab_state }}/citus-ca-{{ lab_network }}"
        citus_password: 'throw-away#4\of$the:clients@/?%41+& {für} "dich"'
        citus_client_networks: [10.213.47.21/32, 10.213.47.22/32, 10.213.47.1/32]  # the last is the controller
        citus_config: {shared_buffers: 32MB}
      children:
        citus_coordinator:
          hosts:
            node1:
            node2:
        citus_worker:
          hosts:
            node3: {citus_group: 1}
            node4: {ansible_host: 10.213.47.14, citus_group: 1}
    citus_etcd:
      hosts:
        node1:
        node2:
        node3:
    app:
      vars:
        app_env_deployment: jobs
        app_env_redis_user: app
        app_env_owner: ops
        app_env_group: ops
        app_env_database_urls: {DATABASE_URL: libpq, ASYNCPG_URL: asyncpg, SQLALCHEMY_URL: sqlalchemy_asyncpg}
        redis_proxy_listeners: [{deployment: jobs}]
        citus_proxy_port: 5432
      hosts:
        app1: {ansible_host: 10.213.47.21}
        app2: {ansible_host: 10.213.47.22, lab_suite: trixie}
    archive:
      hosts:
        app1:
