---
# An entry point for tasks_from, which cannot name a subdirectory in ansible-core 2.16.

- name: Rebalance the shards
  ansible.builtin.import_tasks: operations/rebalance.yml
  vars: {ansible_pipelining: true}
