---
# Validates an inventory of Citus: types, names, versions, settings, topology, tables. Contacts no host.
#
#   ansible-playbook -i inventories/<environment> playbooks/citus_check.yml
#
# For the CI of an inventory. What only a machine or a repository can tell is checked by citus.yml before anything is changed.
# Variables: docs/reference/citus.md. Tags: citus.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [citus]}

- name: Citus, the inventory alone
  hosts: citus
  gather_facts: false
  tasks:
    - name: Validate the inventory
      cistern.core.citus_check:
      run_once: true
      tags: [citus]
