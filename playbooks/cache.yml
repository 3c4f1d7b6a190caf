---
# What the hosts of a cache do for it by themselves: timers that fill key families, and what fills them after a restart or a
# failover. After playbooks/redis.yml, which makes the user that they log in as.
#
#   ansible-playbook -i inventories/<environment> playbooks/cache.yml
#
# A second run changes nothing. Variables: docs/reference/cache.md. Tags: cache, cache_install. The check runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Provision the cache jobs
  hosts: redis
  become: true
  gather_facts: false
  tasks:
    - name: Apply the cache role
      ansible.builtin.import_role: {name: cistern.core.cache, rolespec_validate: false}

    - name: Report the result
      ansible.builtin.import_role: {name: cistern.core.health, rolespec_validate: false}
      tags: [always, health]
