---
# Fills the key families of a cache as they say under `warm`: from queries that can only read, or from files of the controller.
#
#   ansible-playbook -i inventories/<environment> playbooks/cache_warm.yml
#   ... -e cache_warm=<deployment>          where several have families that are filled
#   ... -e cache_warm_families=a,b          these alone
#   ... --check                             tells what would be filled from where, and touches nothing
#   ... -e cache_warm_stop=true             ends a filling that an earlier run has started
#
# Variables: cache_warm, cache_warm_families, cache_warm_stop; docs/reference/cache.md. Page: docs/cache-warm.md.
# Tags: cache, cache_warm. The check runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Cache, warming
  hosts: redis
  become: true
  gather_facts: false
  tasks:
    - name: Fill families
      ansible.builtin.import_role:
        name: cistern.core.cache
        tasks_from: warm
        rolespec_validate: false
