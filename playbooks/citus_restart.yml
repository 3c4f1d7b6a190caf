---
# Restarts PostgreSQL on one node at a time. With citus_ha, the standbys restart first, and each primary is replaced by a switchover.
#
#   ansible-playbook -i inventories/<environment> cistern.core.citus_restart -e cistern_target=<database or hosts>
#
# Page: docs/citus/ha-operations.md.
# Tags: citus, citus_restart. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [citus]}

- name: Restart Citus
  hosts: citus
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Restart the nodes
      ansible.builtin.import_role:
        name: cistern.core.citus
        tasks_from: restart
        rolespec_validate: false
