---
- name: Inspect the Sentinel again
  cistern.core.observe:
    requests: "{{ query('cistern.core.spec', 'redis.sentinel_observation') }}"
  register: __redis_sentinel_observed
  check_mode: false
