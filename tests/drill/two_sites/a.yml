# Site A of tests/drill/sites.py. Both sites use one network and one deployment name.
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
        redis_password: throw-away-1-of-site-a
        redis_sentinel_password: throw-away-2-of-site-a
      hosts:
        a1: {ansible_host: 10.213.85.11, __lab_state: &state "{{ inventory_dir }}/../../../lab/.state"}
        a2: {ansible_host: 10.213.85.12, __lab_state: *state}
        a3: {ansible_host: 10.213.85.13, __lab_state: *state}
