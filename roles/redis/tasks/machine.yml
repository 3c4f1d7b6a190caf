---
- name: Inspect the host
  cistern.core.observe:
    requests: "{{ query('cistern.core.spec', 'redis.observation', 'redis.firewall_observation') }}"
    reuse: "{{ __site_is_unchanged | default(false) and __redis_observed is not defined }}"
  register: __redis_observed
  # A host that redis_cluster_replaces names is usually dead.
  ignore_unreachable: "{{ __redis_check is defined and inventory_hostname not in __redis_check.instances + __redis_check.sentinels | list }}"
  check_mode: false
