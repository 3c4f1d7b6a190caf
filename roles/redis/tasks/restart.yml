---
# An entry point. On ansible-core 2.16, tasks_from cannot name a file in a subdirectory.
- name: Restart the deployment
  ansible.builtin.import_tasks: operations/restart.yml
  vars: {ansible_pipelining: true}
