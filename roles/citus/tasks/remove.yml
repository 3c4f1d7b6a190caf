---
# An entry point for tasks_from, which cannot name a subdirectory in ansible-core 2.16.

- name: Remove nodes
  ansible.builtin.import_tasks: operations/remove.yml
  vars: {ansible_pipelining: true}
