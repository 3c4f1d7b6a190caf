# Overrides inventory.yml: Citus 14 on PostgreSQL 18, with standbys. The mock extension does not support this version.
all:
  children:
    citus:
      vars:
        citus_ha: true
        citus_pgbouncer: true
        citus_database: chat
        citus_user: chat_app
        citus_password: throw-away-4-of-molecule
        postgresql_version: "18"
        postgresql_package_source: distribution
        citus_apt_repository:
          uri: http://10.213.60.21:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ __lab_state }}/citus-archive-{{ lab_network }}.asc"
        citus_ca_dir: "{{ __lab_state }}/citus-ca-{{ lab_network }}"
        citus_client_networks: [10.213.60.21/32, 10.213.60.1/32]
        citus_config: {shared_buffers: 32MB}
        citus_backup:
          repository: {path: /srv/backup/citus}
          password: throw-away-5-of-molecule
          full: yearly
          differential: yearly
          restore_point: yearly
          verify: yearly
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
          hosts:
            node3: {citus_group: 1}
            node4: {citus_group: 1}
    citus_etcd:
      hosts:
        node1:
        node2:
        node3:
    app:
      vars:
        citus_proxy_port: 5432
