---
# An entry point for tasks_from, which cannot name a subdirectory in ansible-core 2.16.

- name: Wait for clients to adopt the new password
  ansible.builtin.import_tasks: operations/rotated.yml
  vars: {ansible_pipelining: true}
