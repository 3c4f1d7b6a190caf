---
# Moves shards until they are even over the workers, in the background of the server, and shows how far the moves are.
#
#   ansible-playbook -i inventories/<environment> playbooks/citus_rebalance.yml
#   ... --check                            tells the moves and makes none
#   ... -e citus_rebalance_stop=true       ends the moves that are under way
#
# Variables: citus_rebalance_stop, citus_rebalance_strategy, citus_move_seconds. Page: docs/citus-rebalance.md.
# Tags: citus, citus_rebalance. The check runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [citus]}

- name: Citus, a rebalance
  hosts: citus
  become: true
  gather_facts: false
  tasks:
    - name: Move shards until they are even
      ansible.builtin.import_role:
        name: cistern.core.citus
        tasks_from: rebalance
        rolespec_validate: false
