---
# An entry point for tasks_from, which cannot name a subdirectory in ansible-core 2.16.

- name: Back up the cluster
  ansible.builtin.import_tasks: operations/backup.yml
  vars: {ansible_pipelining: true}
