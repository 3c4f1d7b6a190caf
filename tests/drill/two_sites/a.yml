# Site A of tests/drill/sites.py. Both sites use one network and one deployment name.
all:
  vars:
    lab_network: sites
    lab_subnet: 10.213.81.0/24
    lab_suite: bookworm
  children:
    redis:
      vars:
        redis_deployment: cache
        redis_mode: sentinel
        redis_password: throw-away-1-of-site-a
        redis_sentinel_password: throw-away-2-of-site-a
      hosts:
        a1: {ansible_host: 10.213.81.11}
        a2: {ansible_host: 10.213.81.12}
        a3: {ansible_host: 10.213.81.13}
