# Three groups of two nodes. The tests destroy worker1b, which is also an etcd member, and replace it with worker1c.
all:
  vars:
    lab_network: replace-citus
    lab_subnet: 10.213.45.0/24
    lab_suite: bookworm
    cistern_firewall: true
    cistern_monitoring: true
  children:
    citus:
      vars:
        citus_ha: true
        citus_apt_repository:
          uri: http://10.213.45.10:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ inventory_dir }}/../../lab/.state/citus-archive-{{ lab_network }}.asc"
        citus_password: 'throw-away#1\of$replace-citus {für} "dich"'
        # Prometheus and the controller.
        citus_client_networks: [10.213.45.10/32, 10.213.45.1/32]
        citus_config: {shared_buffers: 32MB}
        citus_backup:
          repository:
            type: s3
            s3-bucket: cistern
            s3-endpoint: store1
            s3-region: molecule
            s3-key: throw-away-2-of-molecule
            s3-key-secret: throw-away-3-of-molecule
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
      children:
        citus_coordinator:
          hosts:
            coord1: {ansible_host: 10.213.45.11}
            coord2: {ansible_host: 10.213.45.12}
        citus_worker:
          hosts:
            worker1a: {ansible_host: 10.213.45.21, citus_group: 1}
            worker1b: {ansible_host: 10.213.45.22, citus_group: 1}
            worker2a: {ansible_host: 10.213.45.31, citus_group: 2}
            worker2b: {ansible_host: 10.213.45.32, citus_group: 2}
    citus_etcd:
      hosts:
        coord1:
        worker1b:
        worker2a:
    monitoring:
      hosts:
        repository:
    archive:
      hosts:
        repository: {ansible_host: 10.213.45.10}
    store:
      hosts:
        store1: {ansible_host: 10.213.45.9, lab_suite: trixie}
    spare:
      hosts:
        worker1c: {ansible_host: 10.213.45.23}
