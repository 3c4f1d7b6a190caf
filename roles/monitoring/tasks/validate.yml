---
- name: Validate the monitoring variables
  cistern.core.monitoring_check:
  register: __monitoring_check
  run_once: true
  check_mode: false
