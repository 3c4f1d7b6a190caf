---
# Evaluates the results of earlier tasks in this run. No host is contacted.

- name: Report health problems
  cistern.core.health:
    strict: "{{ health_strict | bool }}"
  run_once: true
  check_mode: false
