---
# Validates an inventory of Redis: types, names, versions, ports, passwords. Contacts no host.
#
#   ansible-playbook -i inventories/<environment> playbooks/redis_check.yml
#
# For the CI of an inventory. What only a machine can tell (its memory, its installed version) is checked by redis.yml.
# Variables: docs/reference/redis.md. Tags: redis.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Redis, the inventory alone
  hosts: redis
  gather_facts: false
  tasks:
    - name: Validate the inventory
      cistern.core.redis_check:
      run_once: true
      tags: [redis]
