---
# Promotes a standby in place of a primary, without losing commits. Requires citus_ha. It changes nothing if the host is a standby.
#
#   ansible-playbook -i inventories/<environment> cistern.core.citus_switchover -e cistern_target=<primary's host>
#
# Page: docs/citus/ha-operations.md.
# Tags: citus, citus_switchover. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [citus]}

- name: Switch over a Citus primary
  hosts: citus
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Replace the primary with its standby
      ansible.builtin.import_role:
        name: cistern.core.citus
        tasks_from: switchover
        rolespec_validate: false
