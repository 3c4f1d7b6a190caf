---
# The verb of playbooks/citus_rebalance.yml: one exchange with the coordinator every few seconds, until shards are even.

- name: Rebalance | Validate the inventory
  cistern.core.citus_check:
  register: __citus_check
  run_once: true
  check_mode: false
  tags: [always]

- name: Rebalance | Lock the cluster
  ansible.builtin.import_tasks: lock.yml
  when: not citus_rebalance_stop | default(false) | bool

- name: Rebalance | Move shards until they are even, or end what moves them
  cistern.core.citus_rebalance:
    database: "{{ citus_database }}"
    port: "{{ citus_port }}"
    nodes: "{{ __citus_nodes | map('cistern.core.citus_endpoint') | list }}"
    stop: "{{ citus_rebalance_stop | default(false) }}"
    strategy: "{{ citus_rebalance_strategy | default('') }}"
    seconds: "{{ citus_move_seconds }}"
  when: __citus_is_coordinator
  tags: [citus, citus_rebalance]

- name: Check the health of the cluster
  ansible.builtin.import_tasks: health.yml
  vars:
    __citus_verifies: "{{ __citus_observes_cluster and not citus_rebalance_stop | default(false) | bool }}"
