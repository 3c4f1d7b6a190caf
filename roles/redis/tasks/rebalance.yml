---
# An entry point. On ansible-core 2.16, tasks_from cannot name a file in a subdirectory.
- name: Rebalance the cluster
  ansible.builtin.import_tasks: operations/rebalance.yml
  vars: {ansible_pipelining: true}
