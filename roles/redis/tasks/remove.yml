---
# An entry point. On ansible-core 2.16, tasks_from cannot name a file in a subdirectory.
- name: Remove an instance or a deployment
  ansible.builtin.import_tasks: operations/remove.yml
  vars: {ansible_pipelining: true}
