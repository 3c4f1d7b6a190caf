---
# An entry point for tasks_from, which cannot name a subdirectory in ansible-core 2.16.

- name: Upgrade the cluster
  ansible.builtin.import_tasks: operations/upgrade.yml
  vars: {ansible_pipelining: true}
