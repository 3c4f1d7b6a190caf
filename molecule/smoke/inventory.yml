# Three machines run Redis with Sentinel. Two of them also run Citus, and the third serves its packages.
all:
  vars:
    lab_network: smoke
    lab_subnet: 10.213.11.0/24
    lab_suite: bookworm
  children:
    redis:
      vars:
        redis_deployment: cache
        redis_mode: sentinel
        redis_password: 'throw-away#1\of$molecule{für}`dich`'
        redis_sentinel_password: 'throw-away#2\of$the{Sentinels}'
      hosts:
        node1: {ansible_host: 10.213.11.11}
        node2: {ansible_host: 10.213.11.12}
        node3: {ansible_host: 10.213.11.13}
    citus:
      vars:
        citus_apt_repository:
          uri: http://10.213.11.13:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ inventory_dir }}/../../lab/.state/citus-archive-{{ lab_network }}.asc"
        citus_password: 'throw-away#3\of$citus {für} "dich"'
        citus_client_networks: [10.213.11.1/32]  # the controller
        citus_tables:
          events: {column: id, shard_count: 4}
      children:
        citus_coordinator:
          hosts:
            node1:
        citus_worker:
          hosts:
            node2:
    archive:
      hosts:
        node3:
