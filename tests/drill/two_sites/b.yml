# Site B of tests/drill/sites.py. Both sites use one network and one deployment name.
all:
  vars:
    lab_network: sites
    lab_subnet: 10.213.85.0/24
    lab_suite: bookworm
  children:
    redis:
      vars:
        redis_deployment: cache
        redis_mode: sentinel
        redis_password: throw-away-1-of-site-b
        redis_sentinel_password: throw-away-2-of-site-b
      hosts:
        b1: {ansible_host: 10.213.85.21, __lab_state: &state "{{ inventory_dir }}/../../../lab/.state"}
        b2: {ansible_host: 10.213.85.22, __lab_state: *state}
        b3: {ansible_host: 10.213.85.23, __lab_state: *state}
