---
# An entry point. On ansible-core 2.16, tasks_from cannot name a file in a subdirectory.
- name: Adopt existing servers
  ansible.builtin.import_tasks: operations/adopt.yml
  vars: {ansible_pipelining: true}
