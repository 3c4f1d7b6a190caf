---
# An entry point for tasks_from, which cannot name a subdirectory in ansible-core 2.16.

- name: Add the new password
  ansible.builtin.import_tasks: operations/rotate.yml
  vars: {ansible_pipelining: true}
