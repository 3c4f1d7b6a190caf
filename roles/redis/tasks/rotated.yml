---
# An entry point. On ansible-core 2.16, tasks_from cannot name a file in a subdirectory.
- name: Wait for clients that have an old password
  ansible.builtin.import_tasks: operations/rotated.yml
  vars: {ansible_pipelining: true}
