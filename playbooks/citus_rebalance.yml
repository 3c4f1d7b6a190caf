---
# Rebalances the shards across the workers in a background job, and reports its progress.
#
#   ansible-playbook -i inventories/<environment> cistern.core.citus_rebalance
#   ... -e cistern_target=<database>   optional, because an inventory has one cluster
#   ... --check                        lists the moves and changes nothing
#   ... -e citus_rebalance_stop=true   stops a running rebalance
#
# Variables: citus_rebalance_stop, citus_rebalance_strategy, citus_shard_move_timeout. Page: docs/citus/workers.md.
# Tags: citus, citus_rebalance. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [citus]}

- name: Rebalance Citus
  hosts: citus
  become: true
  gather_facts: false
  tasks:
    - name: Rebalance the shards
      ansible.builtin.import_role:
        name: cistern.core.citus
        tasks_from: rebalance
        rolespec_validate: false
