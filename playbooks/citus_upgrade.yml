---
# Brings PostgreSQL (its newest minor) and Citus (citus_version) to another version together: workers first, one at a time, then
# the coordinator. Each node tries the new libraries before it restarts with them.
#
#   ansible-playbook -i inventories/<environment> playbooks/citus_upgrade.yml -e citus_upgrade=<database>
#
# Write the new citus_version into the inventory first. Page: docs/citus-upgrade.md.
# Tags: citus, citus_upgrade. The checks run with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [citus]}

- name: Citus, an upgrade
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
