---
# Installs and configures PostgreSQL with Citus on the group `citus`, joins the nodes and distributes the tables.
#
#   ansible-playbook -i inventories/<environment> playbooks/citus.yml
#
# The playbook is idempotent. Variables: docs/reference/citus.md. Page: docs/citus.md.
# Tags: citus, citus_install, citus_configure, citus_topology, citus_tables, citus_backup. Validation runs with every tag.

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
