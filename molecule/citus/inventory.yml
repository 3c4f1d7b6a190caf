# A coordinator and a worker. The tests add a second worker with joined.yml and remove it again. `repository` serves the packages.
# scratch.yml describes a second environment, which receives a copy of the data.
all:
  vars:
    lab_network: citus
    lab_subnet: 10.213.7.0/24
    lab_suite: bookworm
    lab_shared_dir: /srv/shared
    cistern_firewall: true
  children:
    citus:
      vars:
        citus_apt_repository:
          uri: http://10.213.7.10:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ inventory_dir }}/../../lab/.state/citus-archive-{{ lab_network }}.asc"
        citus_password: 'throw-away#1\of$citus {für} "dich"'
        # The application host and the controller. The spare worker has no access until it joins.
        citus_client_networks: [10.213.7.10/32, 10.213.7.1/32]
        citus_users:
          - {name: reporting, password: 'throw-away#2\of$reports {für} "dich"'}
          - {name: importer, password: throw-away-importer-password, access: read_write}
          # The controller is outside this user's network.
          - {name: auditor, password: throw-away-auditor-password, networks: [10.213.7.10/32]}
        citus_locale: en_US.UTF-8
        citus_extensions:
          - name: pg_trgm
        # The tables of inventories/lab/chat.sql. Few shards keep the tests fast, because shards move one at a time.
        citus_tables:
          countries: {type: reference}
          users: {column: user_id, shard_count: 4}
          unread_counters: {column: user_id, colocate_with: users}
          conversations: {column: conversation_id, colocate_with: conversation, shard_count: 4}
          conversation_members: {column: conversation_id, colocate_with: conversation}
          messages: {column: conversation_id, colocate_with: conversation}
        citus_backup:
          repository: {path: /srv/shared/chat}
          password: 'throw-away#4\of$the{Depot}`für`'
          # No timer may fire during the tests.
          full: yearly
          differential: yearly
          restore_point: yearly
          verify: yearly
          keep: {full: 2}
          pause_workers: true
          # The default, gzip, dominates the CPU time of backups and restores.
          options: {compress-type: lz4}
      children:
        citus_coordinator:
          hosts:
            coordinator: {ansible_host: 10.213.7.11}
        citus_worker:
          hosts:
            worker1: {ansible_host: 10.213.7.12}
    spare:
      hosts:
        worker2: {ansible_host: 10.213.7.13}
    scratch:
      hosts:
        scratch1: {ansible_host: 10.213.7.15}
        scratch2: {ansible_host: 10.213.7.16}
    archive:
      hosts:
        repository: {ansible_host: 10.213.7.10}
    # The application connects to the database from this host.
    app:
      vars: {app_env_path: /srv/app/.env, app_env_owner: ops, app_env_group: ops}
      hosts:
        repository:
