---
# Restores all Citus nodes to one restore point. The cluster stays available until every node has a restored copy, and the
# previous data is kept. Without citus_restore_to, it lists the restore points.
#
#   ansible-playbook -i inventories/<environment> cistern.core.citus_restore -e cistern_target=<database>
#   ... -e citus_restore_to=latest   the newest restore point; or a name, or a time such as '2026-12-18 20:15'
#   ... -e citus_restore_to=previous   rolls back the last restore
#   ... --check                      prints the steps and changes nothing
#
# Variables: cistern_target, citus_restore_to, citus_restore_backup, citus_restore_source, citus_restore_replaces_source.
# Page: docs/recovery/citus-restore.md.
# Tags: citus, citus_restore, citus_install, citus_configure, citus_topology, citus_tables, citus_backup. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [citus]}

- name: Restore Citus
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
