# A named Redis instance with a replica and Sentinels, and a Citus cluster, both with backups.
all:
  vars:
    lab_network: links
    lab_subnet: 10.213.52.0/24
    lab_suite: bookworm
    redis_password: throw-away-1-of-molecule
    redis_sentinel_password: throw-away-2-of-molecule
  children:
    redis:
      vars:
        redis_deployment: cache
        redis_instance: cache
        redis_mode: sentinel
        redis_group_config: {appendonly: true, repl-diskless-sync-delay: 0}
        # The tests start the jobs.
        redis_backup: {repository: /srv/backup, password: throw-away-3-of-molecule, schedule: yearly, verify: yearly}
      hosts:
        cache1: {ansible_host: 10.213.52.11}
        cache2: {ansible_host: 10.213.52.12}
    redis_sentinel:
      hosts:
        cache1:
        cache2:
        witness: {ansible_host: 10.213.52.13}
    citus:
      vars:
        citus_apt_repository:
          uri: http://10.213.52.10:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ inventory_dir }}/../../lab/.state/citus-archive-{{ lab_network }}.asc"
        citus_password: throw-away-4-of-molecule
        citus_client_networks: [10.213.52.0/24]
        citus_ca_dir: "{{ inventory_dir }}/../../lab/.state/citus-ca-links"
        citus_backup:
          repository: {type: posix, path: /srv/backup}
          password: throw-away-5-of-molecule
          full: yearly
          differential: yearly
          restore_point: yearly
          verify: yearly
          options: {compress-type: lz4}
      children:
        citus_coordinator:
          hosts:
            coordinator: {ansible_host: 10.213.52.21}
        citus_worker:
          hosts:
            worker1: {ansible_host: 10.213.52.22}
    archive:
      hosts:
        repository: {ansible_host: 10.213.52.10}
