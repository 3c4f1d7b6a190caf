# Merged into the Redis stacks.
redis:
  children:
    orders:
orders:
  vars:
    redis_deployment: orders
    redis_port: 6400
    redis_password: throw-away-1-of-the-administrator
    redis_group_config: {maxmemory: 64mb, maxmemory-policy: noeviction, appendonly: true}
    redis_users:
      - {name: shop, password: throw-away-1-of-the-shop}
      - name: billing
        password: throw-away-1-of-the-billing
        rules: ~load:* +@read +@write +@connection -@dangerous -@scripting +cluster|slots
    redis_backup:
      repository: sftp:ops@NET.21:/home/ops/orders
      password: throw-away-of-the-repository
      ssh_key: "{{ lookup('ansible.builtin.file', lab_state ~ '/id_ed25519') }}"
      known_hosts: "{{ lookup('ansible.builtin.file', lab_state ~ '/known_hosts') }}"
      # The checks start the jobs.
      schedule: yearly
      verify: yearly
other:
  hosts:
    other1: {ansible_host: NET.11}
app:
  vars: {app_env_deployment: orders, app_env_redis_user: shop}
