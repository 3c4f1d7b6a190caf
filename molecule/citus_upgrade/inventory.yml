# A coordinator and a worker, each with a standby. `repository` serves the packages, and runs the application's proxy and Prometheus.
# Debian 13 is upgraded from PostgreSQL 15 to 17. The suite forky selects 17 and 18, if Debian testing's 18 is recent enough.
all:
  vars:
    lab_network: citus-upgrade
    lab_subnet: 10.213.49.0/24
    lab_suite: trixie
    lab_shared_dir: /srv/shared
    cistern_firewall: true
    cistern_monitoring: true
  children:
    citus:
      vars:
        postgresql_version: "{{ {'trixie': '15', 'forky': '17'}[lab_suite] }}"
        postgresql_package_source: distribution
        citus_apt_repository:
          uri: http://10.213.49.10:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ inventory_dir }}/../../lab/.state/citus-archive-{{ lab_network }}.asc"
        citus_ha: true
        citus_pgbouncer: true
        citus_database: chat
        citus_user: chat_app
        citus_password: 'throw-away#1\of$citus-upgrade {für} "dich"'
        # The application host and the controller.
        citus_client_networks: [10.213.49.10/32, 10.213.49.1/32]
        citus_config: {shared_buffers: 32MB}
        citus_extensions:
          - name: pg_trgm
        citus_users:
          - {name: reporting, password: throw-away-reporting-password}
        citus_backup:
          repository: {path: /srv/shared/chat}
          password: throw-away-4-of-molecule
          # The tests start the jobs.
          full: yearly
          differential: yearly
          restore_point: yearly
          verify: yearly
          options: {compress-type: lz4}
        # The tests distribute their tables.
        citus_tables: {}
      children:
        citus_coordinator:
          hosts:
            coord1: {ansible_host: 10.213.49.11}
            coord2: {ansible_host: 10.213.49.12}
        citus_worker:
          hosts:
            worker1a: {ansible_host: 10.213.49.21, citus_group: 1}
            worker1b: {ansible_host: 10.213.49.22, citus_group: 1}
    citus_etcd:
      hosts:
        coord1:
        coord2:
        worker1a:
    archive:
      hosts:
        repository: {ansible_host: 10.213.49.10}
    app:
      vars: {app_env_path: /srv/app/.env, app_env_owner: ops, app_env_group: ops, citus_proxy_port: 5432}
      hosts:
        repository:
    monitoring:
      hosts:
        repository:
