# One Redis server with default settings. The host runs the same distribution release as this machine.
all:
  vars:
    lab_network: default
    lab_subnet: 10.213.2.0/24
  children:
    redis:
      vars:
        redis_deployment: cache
        redis_password: throw-away of molecule
      hosts:
        cache1: {ansible_host: 10.213.2.11}
