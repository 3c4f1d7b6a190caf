# A Sentinel deployment and a cluster on the same three machines, and a standalone server on the Prometheus host.
all:
  vars:
    cistern_monitoring: true
    lab_network: valkey
    lab_subnet: 10.213.42.0/24
    lab_suite: trixie
    redis_flavor: valkey
    redis_password: throw-away#1-of-molecule
    redis_sentinel_password: throw-away#2-of-the-Sentinels
    redis_ca_dir: "{{ __lab_state }}/pki/{{ lab_network }}"
    redis_config: {maxmemory: 64mb, repl-diskless-sync-delay: 0}
  children:
    redis:
      children:
        cache:
          vars:
            redis_deployment: cache
            redis_mode: sentinel
            redis_tls: required
            redis_default_user: false
            redis_users: [{name: orders, rules: '~orders:* +get +set', password: throw-away#3-of-the-orders}]
          hosts:
            valkey1: {ansible_host: 10.213.42.11}
            valkey2: {ansible_host: 10.213.42.12}
            valkey3: {ansible_host: 10.213.42.13}
        feed:
          vars: {redis_deployment: feed, redis_mode: cluster, redis_cluster_replicas: 0, redis_instance: feed, redis_port: 6390}
          hosts:
            feed1: {ansible_host: 10.213.42.11}
            feed2: {ansible_host: 10.213.42.12}
            feed3: {ansible_host: 10.213.42.13}
        sessions:
          vars:
            redis_deployment: sessions
            redis_version: "8.1"
            redis_data_dir: /srv/valkey
            redis_group_config: {appendonly: true, maxmemory-policy: allkeys-lru, aof-timestamp-enabled: true, availability-zone: north}
            redis_backup: {repository: /srv/backup/sessions, password: throw-away-4-of-molecule, schedule: yearly, verify: yearly}
          hosts:
            sessions1: {ansible_host: 10.213.42.21}
    monitoring:
      vars: {monitoring_scrape_interval: 5s}
      hosts:
        sessions1:
