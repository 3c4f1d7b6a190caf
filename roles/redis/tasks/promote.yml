---
# An entry point. On ansible-core 2.16, tasks_from cannot name a file in a subdirectory.
- name: Promote a deployment that follows an external primary
  ansible.builtin.import_tasks: operations/promote.yml
  vars: {ansible_pipelining: true}
