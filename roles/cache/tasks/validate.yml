---
- name: Validate the cache variables
  cistern.core.cache_check:
  register: __cache_check
  run_once: true
  check_mode: false
