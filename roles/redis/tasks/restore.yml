---
# An entry point. On ansible-core 2.16, tasks_from cannot name a file in a subdirectory.
- name: Restore a backup
  ansible.builtin.import_tasks: operations/restore.yml
  vars: {ansible_pipelining: true}
