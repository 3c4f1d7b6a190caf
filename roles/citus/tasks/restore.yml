---
# An entry point for tasks_from, which cannot name a subdirectory in ansible-core 2.16.

- name: Restore the cluster
  ansible.builtin.import_tasks: operations/restore.yml
  vars: {ansible_pipelining: true}
