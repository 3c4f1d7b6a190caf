---
# Takes a worker out of the cluster: moves its shards away, removes it, stops its server. Or takes the whole cluster away. The data
# stays unless citus_remove_data is true.
#
#   ansible-playbook -i inventories/<environment> playbooks/citus_remove.yml -e citus_remove=<host or database>
#
# Afterwards take the host out of the inventory: a run of citus.yml would add it again. Page: docs/citus-remove.md.
# Tags: citus, citus_remove. The checks run with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [citus]}

- name: Citus, a removal
  hosts: citus
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Remove what is named
      ansible.builtin.import_role:
        name: cistern.core.citus
        tasks_from: remove
        rolespec_validate: false
