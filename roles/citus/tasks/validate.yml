---
# Reports all inventory errors together, before any host is contacted.

- name: Validate the Citus inventory
  cistern.core.citus_check:
  register: __citus_check
  run_once: true
  check_mode: false
