---
- name: Validate the Redis and proxy variables
  cistern.core.redis_check:
  register: __redis_check
  run_once: true
  check_mode: false
  vars: {ansible_pipelining: true}

- name: Install, configure or remove the Redis proxy
  ansible.builtin.import_role: {name: proxy, tasks_from: apply, rolespec_validate: false}
  vars: {ansible_pipelining: true, __proxy_service: redis}
