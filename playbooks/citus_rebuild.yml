---
# Deletes a standby's data and copies it from its primary again. Requires citus_ha.
#
#   ansible-playbook -i inventories/<environment> cistern.core.citus_rebuild -e cistern_target=<standby's host>
#
# Page: docs/citus/ha-operations.md.
# Tags: citus, citus_rebuild. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [citus]}

- name: Rebuild a Citus standby
  hosts: citus
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Copy the data from the primary
      ansible.builtin.import_role:
        name: cistern.core.citus
        tasks_from: rebuild
        rolespec_validate: false
