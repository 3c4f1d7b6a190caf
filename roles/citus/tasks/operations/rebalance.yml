---
# The tasks of cistern.core.citus_rebalance. Polls the coordinator until the shard moves have finished.

- name: Validate the inventory
  ansible.builtin.import_tasks: ../validate.yml
  vars: {__cistern_operation: citus_rebalance}
  tags: [always]

- name: Handle unreachable hosts
  ansible.builtin.import_tasks: ../reach.yml
  vars: {__cistern_operation: citus_rebalance}

- name: Find the primaries
  ansible.builtin.include_tasks:
    file: ../inspect_node.yml
    apply:
      tags: [always]
  when: __citus_check.ha
  tags: [always]

- name: Check that the primaries are reachable
  ansible.builtin.assert:
    that: __citus_primaries_error == ''
    fail_msg: "{{ __citus_primaries_error }}"
    quiet: true
  vars: {__citus_primaries_error: "{{ lookup('cistern.core.spec', 'citus.primaries_error') }}"}
  run_once: true
  tags: [always]

- name: Prevent concurrent Cistern runs
  ansible.builtin.import_tasks: ../lock.yml
  when: not citus_rebalance_stop | default(false) | bool

- name: Rebalance the shards, or stop the running rebalance
  cistern.core.citus_rebalance:
    database: "{{ citus_database }}"
    port: "{{ citus_port }}"
    nodes: "{{ __citus_node.endpoints }}"
    stop: "{{ citus_rebalance_stop | default(false) }}"
    strategy: "{{ citus_rebalance_strategy | default('') }}"
    timeout: "{{ citus_shard_move_timeout }}"
    confirm: "{{ cistern_confirm | default([]) }}"
  when: __citus_node.is_coordinator
  # The other nodes would report the health that they saw before the failure.
  any_errors_fatal: true
  tags: [citus, citus_rebalance]

- name: Check the health of the cluster
  ansible.builtin.import_tasks: ../verify.yml
  vars:
    __citus_verifies: "{{ __citus_node.is_coordinator and not citus_rebalance_stop | default(false) | bool and not ansible_check_mode }}"
