# A named Redis instance with a replica and Sentinels, and a Citus cluster, both with backups.
# test_links.py provisions them on the machines of inventory.yml that have no server, so that the other tests' runs stay small.
all:
  vars:
    lab_network: security
    lab_subnet: 10.213.17.0/24
    lab_suite: bookworm
    redis_password: throw-away-1-of-molecule
    redis_sentinel_password: throw-away-2-of-molecule
  children:
    redis:
      vars:
        redis_deployment: cache
        redis_instance: cache
        redis_mode: sentinel
        redis_group_config: {appendonly: true, maxmemory-policy: allkeys-lru, repl-diskless-sync-delay: 0}
        # The tests start the jobs.
        redis_backup: {repository: /srv/redis-backup, password: throw-away-3-of-molecule, schedule: yearly, verify: yearly}
      hosts:
        app1: {ansible_host: 10.213.17.14}
        outsider: {ansible_host: 10.213.17.13}
    redis_sentinel:
      hosts:
        app1:
        outsider:
        witness: {ansible_host: 10.213.17.15}
    citus:
      vars:
        citus_apt_repository:
          uri: http://10.213.17.14:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ inventory_dir }}/../../lab/.state/citus-archive-{{ lab_network }}.asc"
        citus_password: throw-away-4-of-molecule
        citus_client_networks: [10.213.17.0/24]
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
            witness:
        citus_worker:
          hosts:
            outsider:
    archive:
      hosts:
        app1:
