# A standalone server and two spare machines. Each machine has memory for one copy of 2 GB, but not for two.
all:
  vars:
    lab_network: full
    lab_subnet: 10.213.16.0/24
    lab_suite: bookworm
    lab_memory: 3500m
  hosts:
    # lab/connection.yml expects an inventory two directories below the repository root.
    cache1: {ansible_host: 10.213.16.11, __lab_state: &state "{{ inventory_dir }}/../../../lab/.state"}
    cache2: {ansible_host: 10.213.16.12, __lab_state: *state}
    cache3: {ansible_host: 10.213.16.13, __lab_state: *state}
  children:
    redis:
      vars:
        redis_deployment: cache
        redis_password: throw-away-1-of-the-drill
        redis_sentinel_password: throw-away-2-of-the-drill
        redis_bind: [127.0.0.1, "{{ ansible_host }}"]
        redis_backup: {repository: /srv/backup, password: throw-away-3-of-the-drill, schedule: yearly, verify: yearly}
      hosts:
        cache1:
