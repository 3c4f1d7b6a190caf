---
# A change of TLS takes several runs, and only a routine run advances it. Later tasks report a host that cannot be read.

- name: Read the servers' current TLS settings  # noqa: ignore-errors
  cistern.core.redis_tls_state:
  register: __redis_tls_state
  ignore_unreachable: true
  ignore_errors: true
  # Together with ignore_unreachable, this keyword would end the play without a message.
  any_errors_fatal: false
  check_mode: false
