---
# Installs and configures Redis on the hosts of the group `redis`, with Sentinel, backups and firewall rules where they are declared.
#
#   ansible-playbook -i inventories/<environment> cistern.core.redis
#
# The playbook is idempotent, also after a failover. Variables: docs/reference/redis.md.
# Tags: redis, redis_install, redis_configure, redis_sentinel, redis_backup, redis_proxy. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Provision Redis
  # A regular expression, because redis_sentinel is optional. redis_rotate.yml passes the hosts of its target.
  hosts: "{{ __cistern_hosts.servers | default('~^(redis|redis_sentinel)$') }}"
  become: true
  gather_facts: false
  vars: {__cistern_updates_proxies: true}
  tasks:
    # Unlike `roles:`, this skips Ansible's argument validation, which the role's own validation includes.
    - name: Apply the Redis role
      ansible.builtin.import_role: {name: cistern.core.redis, rolespec_validate: false}

- name: Update the Redis proxies
  ansible.builtin.import_playbook: plays/update_proxies.yml
