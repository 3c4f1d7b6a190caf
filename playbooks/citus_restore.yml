---
# Restores the Citus cluster to one moment of all its nodes. It goes on serving until every node has the data of that moment beside
# its own; the data of before stays.
#
#   ansible-playbook -i inventories/<environment> playbooks/citus_restore.yml -e citus_restore=<database>
#                                             lists the restore points
#   ... -e citus_restore_to=latest            the newest one; or its name, or a time such as '2026-12-18 20:15'
#   ... -e citus_restore_to=former            back to the data that the last restore has replaced
#   ... --check                               prints the steps and takes none
#
# Variables: citus_restore, citus_restore_to, citus_restore_backup, citus_restore_source. Page: docs/citus-restore.md.
# Tags: citus, citus_restore, citus_install, citus_configure, citus_topology, citus_tables, citus_backup. The checks run with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [citus]}

- name: Citus, restore
  hosts: citus
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Restore every node
      ansible.builtin.import_role:
        name: cistern.core.citus
        tasks_from: restore
        rolespec_validate: false
