---
# An entry point for tasks_from, which cannot name a subdirectory in ansible-core 2.16.

- name: Rebuild a standby
  ansible.builtin.import_tasks: operations/rebuild.yml
  vars: {ansible_pipelining: true}
