---
# Backs up every node of the Citus cluster at once, and makes a restore point. At other times timers do it, as citus_backup declares;
# playbooks/citus.yml installs them.
#
#   ansible-playbook -i inventories/<environment> playbooks/citus_backup.yml -e citus_backup_now=<database>
#   ... -e citus_backup_full=true              full backups
#   ... -e citus_backup_point=before-migration   names the restore point
#   ... --check                                prints what would be done, and takes none
#
# Variables: citus_backup, citus_backup_now, citus_backup_full, citus_backup_point; docs/reference/citus.md. Page: docs/citus-backup.md.
# Tags: citus, citus_backup. The checks run with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [citus]}

- name: Citus, backup
  hosts: citus
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Back up every node
      ansible.builtin.import_role:
        name: cistern.core.citus
        tasks_from: backup_now
        rolespec_validate: false
