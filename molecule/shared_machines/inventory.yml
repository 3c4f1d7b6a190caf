# Three machines run Redis with Sentinel, etcd, Citus with Patroni, and a proxy. node2 and worker2 are one machine.
# node1 already has a node exporter. watch1 has the operator's Prometheus, and serves the packages.
all:
  vars:
    lab_network: shared-machines
    lab_subnet: 10.213.73.0/24
    lab_suite: bookworm
    cistern_firewall: true
    cistern_monitoring: true
    monitoring_external_addresses: [10.213.73.32/30]
    monitoring_external_dir: "{{ __lab_state }}/{{ lab_network }}"
    monitoring_environment: production
    redis_password: throw-away-1-of-molecule
    redis_sentinel_password: throw-away-2-of-molecule
    redis_ca_dir: "{{ __lab_state }}/pki/{{ lab_network }}"
  children:
    redis:
      vars:
        redis_deployment: cache
        redis_mode: sentinel
        redis_tls: required
        redis_tls_clients: mtls
        redis_backup: {repository: /srv/backup/cache, password: throw-away-3-of-molecule, schedule: yearly, verify: yearly}
        firewall_allow: [10.213.73.1]        # the controller, from which the tests connect
      hosts:
        node1: {ansible_host: 10.213.73.11, own_service: prometheus-node-exporter, monitoring_manage_node_exporter: false}
        node2: {ansible_host: 10.213.73.12}
        node3: {ansible_host: 10.213.73.13}
    citus:
      vars:
        citus_apt_repository:
          uri: http://10.213.73.33:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ __lab_state }}/citus-archive-{{ lab_network }}.asc"
        citus_password: throw-away-4-of-molecule
        citus_client_networks: [10.213.73.1/32]
        citus_ca_dir: "{{ __lab_state }}/citus-ca-{{ lab_network }}"
        citus_config: {shared_buffers: 32MB}
        citus_ha: true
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
            worker2: {ansible_host: 10.213.73.12, citus_instance: worker, citus_port: 5433, citus_patroni_port: 8009}
            node3:
    citus_etcd:
      hosts:
        node1:
        node2:
        node3:
    app:
      vars:
        redis_proxy_listeners: [{deployment: cache, port: 6400}]
      hosts:
        node3:
    archive:
      hosts:
        watch1: {ansible_host: 10.213.73.33, own_service: prometheus}
