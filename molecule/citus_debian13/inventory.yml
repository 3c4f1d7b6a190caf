# A coordinator and its standby on Debian 13, with a locale and pg_cron from the start. `repository` serves the packages.
all:
  vars:
    lab_network: citus-debian13
    lab_subnet: 10.213.72.0/24
    lab_suite: trixie
  children:
    citus:
      children:
        citus_coordinator:
          # The hosts' own variables take precedence over the shared group_vars.
          hosts:
            coord1: {ansible_host: 10.213.72.11, postgresql_version: "17", postgresql_package_source: distribution}
            coord2: {ansible_host: 10.213.72.12, postgresql_version: "17", postgresql_package_source: distribution}
      vars:
        citus_apt_repository:
          uri: http://10.213.72.10:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ inventory_dir }}/../../lab/.state/citus-archive-{{ lab_network }}.asc"
        citus_password: throw-away-1-of-debian13
        citus_client_networks: [10.213.72.1/32]
        citus_ha: true
        citus_pgbouncer: true
        citus_locale: en_US.UTF-8
        citus_extensions:
          - {name: pg_cron, package: "postgresql-{postgresql}-cron"}
        citus_config:
          shared_buffers: 32MB
          shared_preload_libraries: [citus, pg_cron]
        # Each node has a repository of its own, which is enough to run the backup services.
        citus_backup:
          repository: {path: /srv/backup}
          password: throw-away-2-of-debian13
          full: yearly
          differential: yearly
          restore_point: yearly
          verify: yearly
    citus_etcd:
      hosts:
        coord1:
        coord2:
        repository:
    archive:
      hosts:
        repository: {ansible_host: 10.213.72.10}
