---
# Backs up every Citus node now and creates a restore point. citus.yml installs the timers for scheduled backups.
#
#   ansible-playbook -i inventories/<environment> cistern.core.citus_backup
#   ... -e citus_backup_full=true                        takes full backups
#   ... -e citus_backup_restore_point=before-migration   names the restore point
#   ... --check                                          prints the steps and changes nothing
#
# Variables: docs/reference/citus.md. Page: docs/recovery/citus-backup.md.
# Tags: citus, citus_backup. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [citus]}

- name: Back up Citus
  hosts: citus
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Back up every node
      ansible.builtin.import_role:
        name: cistern.core.citus
        tasks_from: backup
        rolespec_validate: false
