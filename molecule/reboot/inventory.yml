# Three machines run Redis with Sentinel, etcd, and Citus with Patroni. node2 and worker2 are one machine.
all:
  vars:
    lab_network: reboot
    lab_subnet: 10.213.75.0/24
    lab_suite: bookworm
  children:
    redis:
      vars:
        redis_deployment: cache
        redis_mode: sentinel
        redis_password: throw-away-1-of-molecule
        redis_sentinel_password: throw-away-2-of-molecule
      hosts:
        node1: {ansible_host: 10.213.75.11}
        node2: {ansible_host: 10.213.75.12}
        node3: {ansible_host: 10.213.75.13}
    citus:
      vars:
        citus_ha: true
        citus_apt_repository:
          uri: http://10.213.75.13:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ inventory_dir }}/../../lab/.state/citus-archive-{{ lab_network }}.asc"
        citus_password: throw-away-3-of-molecule
        citus_client_networks: [10.213.75.1/32]  # the controller
        citus_config: {shared_buffers: 32MB}
        # The tables of tests/support/citus_transfers.py.
        citus_tables:
          currencies: {type: reference}
          accounts: {column: account_id, shard_count: 4}
          transfers: {column: account_id, colocate_with: accounts}
      children:
        citus_coordinator:
          hosts:
            node1:
            node2:
        citus_worker:
          vars: {citus_group: 1}
          hosts:
            worker2: {ansible_host: 10.213.75.12, citus_instance: worker, citus_port: 5433, citus_patroni_port: 8009}
            node3:
    citus_etcd:
      hosts:
        node1:
        node2:
        node3:
    archive:
      hosts:
        node3:
