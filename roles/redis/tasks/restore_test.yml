---
# An entry point. On ansible-core 2.16, tasks_from cannot name a file in a subdirectory.
- name: Test a restore
  ansible.builtin.import_tasks: operations/restore_test.yml
  vars: {ansible_pipelining: true}
