---
# An entry point for tasks_from, which cannot name a subdirectory in ansible-core 2.16.

- name: Replace a primary with its standby
  ansible.builtin.import_tasks: operations/switchover.yml
  vars: {ansible_pipelining: true}
