# The cluster before its conversion to high availability. Use it instead of inventory.yml, not in addition to it.
all:
  vars:
    lab_network: citus-ha
    lab_subnet: 10.213.33.0/24
    lab_suite: trixie
    cistern_firewall: true
  children:
    citus:
      vars:
        citus_apt_repository:
          uri: http://10.213.33.10:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ inventory_dir }}/../../lab/.state/citus-archive-{{ lab_network }}.asc"
        citus_password: 'throw-away#1\of$citus-ha {für} "dich"'
        citus_client_networks: [10.213.33.10/32, 10.213.33.1/32]
        citus_config: {shared_buffers: 32MB, shared_preload_libraries: [citus, pg_cron]}
        citus_locale: en_US.UTF-8
        citus_extensions:
          - {name: pg_cron, package: "postgresql-{postgresql}-cron"}
      children:
        citus_coordinator:
          hosts:
            coord1: {ansible_host: 10.213.33.11}
        citus_worker:
          hosts:
            worker1a: {ansible_host: 10.213.33.21}
