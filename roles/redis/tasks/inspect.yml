---
- name: Inspect the host
  ansible.builtin.import_tasks: machine.yml

- name: Compare the Redis variables with the current state of the hosts
  cistern.core.redis_check:
    machines: true
  register: __redis_plan
  run_once: true
  check_mode: false
