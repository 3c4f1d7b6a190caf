---
# Warms the key families that define `warm`, from read-only queries or from files on the controller.
#
#   ansible-playbook -i inventories/<environment> cistern.core.cache_warm
#   ... -e cistern_target=<deployment>   selects the deployment if several have such families
#   ... -e cache_warm_families=a,b       warms only these families
#   ... -e cache_warm_stop=true          stops warming that an earlier run started
#   ... --check                          lists the families and their sources, and changes nothing
#
# Variables: docs/reference/cache.md. Page: docs/applications/cache-warm.md.
# Tags: cache, cache_warm. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Leave out the other deployments
  ansible.builtin.import_playbook: plays/select_target.yml

- name: Warm the cache
  hosts: "{{ hostvars.localhost.__cistern_target_hosts.instances | default('redis') }}"
  become: true
  gather_facts: false
  tasks:
    - name: Load keys into Redis from their warming sources
      ansible.builtin.import_role:
        name: cistern.core.cache
        tasks_from: warm
        rolespec_validate: false
