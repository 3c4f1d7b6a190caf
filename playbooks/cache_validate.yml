---
# Validates the key families: patterns, TTLs and events. Contacts no host unless variables use facts.
#
#   ansible-playbook -i inventories/<environment> cistern.core.cache_validate
#
# Variables: docs/reference/cache.md.
# Tags: cache.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Validate the cache variables
  hosts: redis
  gather_facts: false
  tasks:
    - name: Validate the inventory
      cistern.core.cache_check:
        hash_tags: true
      run_once: true
      tags: [cache]
