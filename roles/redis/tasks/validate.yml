---
# Reports all errors in the variables together, before any host changes.

- name: Validate the Redis variables
  cistern.core.redis_check:
  register: __redis_check
  run_once: true
  check_mode: false
