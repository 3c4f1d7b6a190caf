---
- name: Inspect the host
  ansible.builtin.import_tasks: machine.yml
  # An operation has a scope: the hosts of its target.
  when: inventory_hostname in __redis_check.scope.hosts | default([inventory_hostname])

- name: Compare the Redis variables with the current state of the hosts
  cistern.core.redis_check:
    machines: true
  register: __redis_plan
  run_once: true
  check_mode: false
