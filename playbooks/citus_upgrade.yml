---
# Upgrades PostgreSQL to its latest minor release and Citus to citus_version: the workers one at a time, then the coordinator.
# It first checks that the packages can update the extensions, and returns to the old packages after a failure.
#
#   ansible-playbook -i inventories/<environment> cistern.core.citus_upgrade -e cistern_target=<database>
#
# Without citus_version, the cluster keeps its series. Page: docs/citus/upgrade.md.
# After a change of postgresql_version, add -e cistern_confirm=<database> to upgrade all nodes together with pg_upgrade.
# Variables: citus_upgrade_link, citus_upgrade_rehearse, citus_upgrade_undo. Page: docs/citus/major-upgrade.md.
# Tags: citus, citus_upgrade, citus_install, citus_configure, citus_topology, citus_tables, citus_backup, monitoring.
# Select only the first two. The others are those of the roles that finish a major upgrade. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [citus]}

- name: Upgrade Citus
  hosts: citus
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Upgrade the cluster
      ansible.builtin.import_role:
        name: cistern.core.citus
        tasks_from: upgrade
        rolespec_validate: false
