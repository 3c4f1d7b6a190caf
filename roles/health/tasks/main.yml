---
# What the hosts said of themselves in this run, as far as it is not well. No host is asked for it.

- name: Report health problems
  cistern.core.health:
    strict: "{{ health_strict | bool }}"
  run_once: true
  check_mode: false
