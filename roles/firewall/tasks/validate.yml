---
- name: Validate the firewall variables
  cistern.core.firewall_check:
  register: __firewall_check
  run_once: true
  check_mode: false
