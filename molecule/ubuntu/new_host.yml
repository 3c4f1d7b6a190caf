# A machine whose first boot has not finished. Use it instead of inventory.yml, not in addition to it.
all:
  vars:
    lab_network: ubuntu-new
    lab_subnet: 10.213.61.0/24
    lab_suite: resolute
  children:
    redis:
      hosts:
        new1:
          ansible_host: 10.213.61.11
          redis_deployment: cache
          redis_password: throw-away-1-of-molecule
          redis_package_hold: true
