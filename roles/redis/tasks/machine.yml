---
- name: Inspect the host
  cistern.core.observe:
    requests: "{{ query('cistern.core.spec', 'redis.observation', 'redis.firewall_observation') }}"
  register: __redis_observed
  check_mode: false
