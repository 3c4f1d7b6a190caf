---
# An entry point. On ansible-core 2.16, tasks_from cannot name a file in a subdirectory.
- name: Take a backup now
  ansible.builtin.import_tasks: operations/backup.yml
  vars: {ansible_pipelining: true}
