# app1 has HAProxy 2.6, and app2 has HAProxy 3.0.
all:
  vars:
    lab_network: redis-proxy
    lab_subnet: 10.213.46.0/24
    lab_suite: bookworm
    redis_password: throw-away-1-of-molecule
    redis_sentinel_password: 'throw-away#2\of$the{Sentinels}'
    redis_ca_dir: "{{ __lab_state }}/pki/{{ lab_network }}"
    cistern_firewall: true
    firewall_allow: [10.213.46.1]        # the controller, from which the tests connect
  children:
    redis:
      children:
        cache:
          vars: {redis_deployment: cache, redis_mode: sentinel, redis_tls: required, redis_tls_clients: mtls}
          hosts:
            cache1: {ansible_host: 10.213.46.11}
            cache2: {ansible_host: 10.213.46.12}
            cache3: {ansible_host: 10.213.46.13}
        queue:
          vars:
            redis_deployment: queue
            redis_mode: replication
            redis_instance: queue
            redis_port: 6390
            redis_tls: "{{ queue_tls | default('off') }}"
            redis_tls_clients: "{{ 'mtls' if queue_tls is defined else 'password' }}"
          hosts:
            queue1: {ansible_host: 10.213.46.11}
            queue2: {ansible_host: 10.213.46.12}
            queue3: {ansible_host: 10.213.46.13}
    app:
      vars:
        app_env_deployment: cache
        redis_proxy_listeners:
          - {deployment: cache, read_port: 6380}
          - {deployment: queue, port: 6390}
      hosts:
        app1: {ansible_host: 10.213.46.21}
        app2: {ansible_host: 10.213.46.22, lab_suite: trixie}
