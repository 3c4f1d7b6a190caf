# A coordinator and a worker on PostgreSQL 15 with an S3 repository, and two hosts to restore a backup to (see scratch.yml).
# `repository` serves the packages.
all:
  vars:
    lab_network: citus-backup
    lab_subnet: 10.213.14.0/24
    lab_suite: bookworm
  children:
    citus:
      vars:
        citus_apt_repository:
          uri: http://10.213.14.10:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ inventory_dir }}/../../lab/.state/citus-archive-{{ lab_network }}.asc"
        citus_password: 'throw-away#1\of$molecule {für} "dich"'
        citus_client_networks: [10.213.14.0/24]
        citus_tables:
          countries: {type: reference}
          users: {column: user_id, shard_count: 4}
          unread_counters: {column: user_id, colocate_with: users}
          conversations: {column: conversation_id, colocate_with: conversation, shard_count: 4}
          conversation_members: {column: conversation_id, colocate_with: conversation}
          messages: {column: conversation_id, colocate_with: conversation}
        citus_ca_dir: "{{ inventory_dir }}/../../lab/.state/citus-ca-backup"
        citus_backup:
          repository: &store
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
          password: 'throw-away#4\of$the{Depot}`für`'
          # The tests start the jobs.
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
            coordinator: {ansible_host: 10.213.14.11}
        citus_worker:
          hosts:
            worker1: {ansible_host: 10.213.14.12}
    scratch:
      hosts:
        scratch1: {ansible_host: 10.213.14.15}
        scratch2: {ansible_host: 10.213.14.16}
    archive:
      hosts:
        repository: {ansible_host: 10.213.14.10}
    # Runs only the object store.
    store:
      hosts:
        store1: {ansible_host: 10.213.14.21, lab_suite: trixie}
