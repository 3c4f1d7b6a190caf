# No group is called redis, and no Redis variable is set here: the plays in tests/scenarios/project set them.
all:
  vars:
    lab_network: project
    lab_subnet: 10.213.19.0/24
    lab_suite: bookworm
    # These belong to other roles.
    redis_host: cache.example.com
    firewall_enabled: true
  children:
    cache_servers:
      hosts:
        h1: {ansible_host: 10.213.19.11}
        h2: {ansible_host: 10.213.19.12}
        h3: {ansible_host: 10.213.19.13}
    monitoring:
      hosts:
        h1:
    # test_secrets.py runs all roles on these hosts, with an inventory of its own.
    secrets:
      hosts:
        s1: {ansible_host: 10.213.19.21}
        s2: {ansible_host: 10.213.19.22}
        s3: {ansible_host: 10.213.19.23}
    archive:
      hosts:
        s3:
