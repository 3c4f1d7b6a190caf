---
# Drains, removes and stops a worker, or removes the whole cluster. The data is kept unless citus_remove_data is true.
#
#   ansible-playbook -i inventories/<environment> cistern.core.citus_remove -e cistern_target=<host or database>
#   ... -e cistern_confirm=<database>   required to remove the whole cluster
#
# Afterwards remove the host from the inventory, or citus.yml adds it again. Page: docs/citus/workers.md.
# Tags: citus, citus_remove. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [citus]}

- name: Remove Citus nodes
  hosts: citus
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Remove the selected workers or the cluster
      ansible.builtin.import_role:
        name: cistern.core.citus
        tasks_from: remove
        rolespec_validate: false
