# tests/drill/follow.py uses these hosts too.
all:
  vars:
    lab_network: follow
    lab_subnet: 10.213.74.0/24
    lab_suite: bookworm
  children:
    redis:
      vars:
        redis_deployment: cache
        redis_mode: sentinel
        redis_password: throw-away-1-of-molecule
        redis_sentinel_password: throw-away-2-of-molecule
      hosts:
        cache1: {ansible_host: 10.213.74.11}
        cache2: {ansible_host: 10.213.74.12}
        cache3: {ansible_host: 10.213.74.13}
    external:
      vars: {redis_password: throw-away-of-the-old-server}
      hosts:
        old: {ansible_host: 10.213.74.20}
