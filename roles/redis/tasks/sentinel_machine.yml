---
- name: Read the Sentinel's current configuration and state
  cistern.core.observe:
    requests: "{{ query('cistern.core.spec', 'redis.sentinel_observation') }}"
  register: __redis_sentinel_observed
  check_mode: false
