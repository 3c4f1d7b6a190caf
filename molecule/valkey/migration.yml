# The hosts of the drill `migration` (tests/drill/lifecycle_events.py): a Sentinel deployment on Redis 7.0, and the machines that it moves to.
all:
  vars:
    lab_network: migration
    lab_subnet: 10.213.43.0/24
    redis_password: throw-away#1-of-the-drill
    redis_deployment: cache
    redis_mode: sentinel
  children:
    redis:
      hosts:
        old1: {ansible_host: 10.213.43.11, lab_suite: bookworm}
        old2: {ansible_host: 10.213.43.12, lab_suite: bookworm}
        old3: {ansible_host: 10.213.43.13, lab_suite: bookworm}
        new1: {ansible_host: 10.213.43.21, lab_suite: trixie, redis_flavor: valkey}
        new2: {ansible_host: 10.213.43.22, lab_suite: trixie, redis_flavor: valkey}
        new3: {ansible_host: 10.213.43.23, lab_suite: trixie, redis_flavor: valkey}
