---
# Validates the Citus variables: types, names, versions, settings, topology and tables. Contacts no host unless variables use facts.
#
#   ansible-playbook -i inventories/<environment> cistern.core.citus_validate
#
# Use it in CI. citus.yml also validates against the hosts and package repositories before it changes anything.
# Variables: docs/reference/citus.md.
# Tags: citus.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [citus]}

- name: Validate the Citus variables
  hosts: citus
  gather_facts: false
  tasks:
    - name: Validate the inventory
      cistern.core.citus_check:
      run_once: true
      tags: [citus]
