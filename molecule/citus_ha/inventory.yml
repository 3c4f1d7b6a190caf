# A coordinator and a worker, each with a standby, and etcd on three of their machines. prepare.yml starts from without_ha.yml, so
# converging is a conversion in place. joined.yml adds the spare hosts as a second worker group. `repository` serves the packages.
all:
  vars:
    lab_network: citus-ha
    lab_subnet: 10.213.33.0/24
    lab_suite: trixie
    cistern_firewall: true
  children:
    citus:
      vars:
        citus_ha: true
        # without_ha.yml repeats the following variables.
        citus_apt_repository:
          uri: http://10.213.33.10:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ inventory_dir }}/../../lab/.state/citus-archive-{{ lab_network }}.asc"
        citus_password: 'throw-away#1\of$citus-ha {für} "dich"'
        # The application host and the controller.
        citus_client_networks: [10.213.33.10/32, 10.213.33.1/32]
        citus_config: {shared_buffers: 32MB, shared_preload_libraries: [citus, pg_cron]}
        citus_locale: en_US.UTF-8
        citus_extensions:
          - {name: pg_cron, package: "postgresql-{postgresql}-cron"}
        # The conversion adds the following variables.
        citus_pgbouncer: true
        citus_users:
          - {name: reporting, password: 'throw-away#2\of$reports {für} "dich"'}
        citus_backup:
          repository:
            type: s3
            s3-bucket: cistern
            s3-endpoint: store1
            s3-region: molecule
            s3-key: throw-away-2-of-molecule
            s3-key-secret: 'throw-away#3\of$molecule'
            s3-uri-style: path
            path: /chat
            storage-port: 8443
            storage-ca-file: /etc/ssl/store.crt
          password: throw-away-4-of-molecule
          # The tests start the jobs.
          full: yearly
          differential: yearly
          restore_point: yearly
          verify: yearly
          options: {compress-type: lz4}
        # The tables of tests/support/citus_transfers.py.
        citus_tables:
          currencies: {type: reference}
          accounts: {column: account_id, shard_count: 4}
          transfers: {column: account_id, colocate_with: accounts}
      children:
        citus_coordinator:
          hosts:
            coord1: {ansible_host: 10.213.33.11}
            coord2: {ansible_host: 10.213.33.12}
        citus_worker:
          hosts:
            worker1a: {ansible_host: 10.213.33.21, citus_group: 1}
            worker1b: {ansible_host: 10.213.33.22, citus_group: 1}
    citus_etcd:
      hosts:
        coord1:
        coord2:
        worker1a:
    spare:
      hosts:
        worker2a: {ansible_host: 10.213.33.31}
        worker2b: {ansible_host: 10.213.33.32}
    archive:
      hosts:
        repository: {ansible_host: 10.213.33.10}
    store:
      hosts:
        store1:
          ansible_host: 10.213.33.9
          store_settings: {bucket: cistern, keys: {throw-away-2-of-molecule: 'throw-away#3\of$molecule'}}
    app:
      vars: {app_env_path: /srv/app/.env, app_env_owner: ops, app_env_group: ops}
      hosts:
        repository:
