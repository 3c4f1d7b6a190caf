---
# An entry point. On ansible-core 2.16, tasks_from cannot name a file in a subdirectory.
- name: Switch over to a replica
  ansible.builtin.import_tasks: operations/switchover.yml
  vars: {ansible_pipelining: true}
