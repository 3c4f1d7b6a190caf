# A new Sentinel deployment and the server that it follows. These hosts replace those of inventory.yml.
all:
  vars:
    lab_network: recovery
    lab_subnet: 10.213.44.0/24
    lab_suite: bookworm
  children:
    redis:
      vars:
        redis_deployment: cache
        redis_mode: sentinel
        redis_password: throw-away-1-of-molecule
        redis_sentinel_password: throw-away-2-of-molecule
      hosts:
        cache1: {ansible_host: 10.213.44.21}
        cache2: {ansible_host: 10.213.44.22}
        cache3: {ansible_host: 10.213.44.23}
    external:
      vars: {redis_password: throw-away-of-the-old-server}
      hosts:
        old: {ansible_host: 10.213.44.20}
