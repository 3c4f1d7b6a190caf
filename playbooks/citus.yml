---
# PostgreSQL with Citus on the hosts of the group `citus`: installed, configured, joined to each other, tables distributed.
#
#   ansible-playbook -i inventories/<environment> playbooks/citus.yml
#
# A second run changes nothing. Variables: docs/reference/citus.md. Page: docs/citus.md.
# Tags: citus, citus_install, citus_configure, citus_topology, citus_tables, citus_backup. The checks run with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [citus]}

- name: Provision Citus
  hosts: citus
  become: true
  gather_facts: false
  tasks:
    - name: Apply the Citus role
      ansible.builtin.import_role: {name: cistern.core.citus, rolespec_validate: false}
