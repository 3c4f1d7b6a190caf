---
# Reports all errors in the variables together, before any host changes.

# A change of TLS takes several runs, and only a routine run advances it. Later tasks report a host that cannot be read.
- name: Read the servers' current TLS settings  # noqa: ignore-errors
  cistern.core.redis_tls_state:
  register: __redis_tls_state
  when: __cistern_operation | default('') not in ['', 'redis_image']
  ignore_unreachable: true
  ignore_errors: true
  # Together with ignore_unreachable, this keyword would end the play without a message.
  any_errors_fatal: false
  check_mode: false

- name: Validate the Redis variables
  cistern.core.redis_check:
  register: __redis_check
  run_once: true
  check_mode: false
