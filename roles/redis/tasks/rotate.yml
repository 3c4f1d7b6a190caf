---
# An entry point. On ansible-core 2.16, tasks_from cannot name a file in a subdirectory.
- name: Add the new passwords
  ansible.builtin.import_tasks: operations/rotate.yml
  vars: {ansible_pipelining: true}
