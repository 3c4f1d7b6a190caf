---
# Validates the Redis variables: types, names, versions, ports and passwords. Contacts no host unless variables use facts.
#
#   ansible-playbook -i inventories/<environment> cistern.core.redis_validate
#
# Use it in CI. redis.yml also validates against each host's memory and installed version. A setting that only the server can
# verify causes a warning here.
# Variables: docs/reference/redis.md.
# Tags: redis.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Validate the Redis variables
  hosts: redis
  gather_facts: false
  tasks:
    - name: Validate the inventory
      cistern.core.redis_check: {offline: true}
      run_once: true
      tags: [redis]
