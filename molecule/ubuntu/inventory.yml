# Redis with Sentinel and TLS, a Valkey server, and a host with the application's files and Prometheus. with_citus.yml adds Citus to the same machines.
all:
  vars:
    lab_network: ubuntu
    lab_subnet: 10.213.60.0/24
    lab_suite: resolute
    lab_shared_dir: /srv/backup
    cistern_monitoring: true
    cistern_firewall: true
    firewall_allow: [10.213.60.1]        # the controller, from which the tests connect
    redis_password: throw-away-1-of-molecule
    redis_sentinel_password: throw-away-2-of-molecule
    redis_ca_dir: "{{ __lab_state }}/pki/{{ lab_network }}"
  children:
    redis:
      children:
        cache:
          vars:
            redis_deployment: cache
            redis_mode: sentinel
            redis_tls: required
            # The tests start the jobs.
            redis_backup: {repository: /srv/backup/cache, password: throw-away-3-of-molecule, schedule: yearly, verify: yearly}
          hosts:
            node1: {ansible_host: 10.213.60.11}
            node2: {ansible_host: 10.213.60.12}
            node3: {ansible_host: 10.213.60.13}
        sessions:
          vars: {redis_deployment: sessions, redis_flavor: valkey, redis_group_config: {appendonly: true, maxmemory-policy: allkeys-lru}}
          hosts:
            node4: {ansible_host: 10.213.60.14}
    monitoring:
      hosts:
        app1:
    archive:
      hosts:
        app1:
    app:
      vars:
        app_env_deployment: cache
        app_env_path: /home/ubuntu/app/.env
        app_env_owner: ubuntu
        app_env_group: ubuntu
        redis_proxy_listeners: [{deployment: cache}]
      hosts:
        app1: {ansible_host: 10.213.60.21}
