---
# Included once per Sentinel. With `throttle`, the remaining Sentinels would continue after one has failed.

- name: Update one Sentinel at a time ({{ __redis_phase_and_host | join(' on ') }})
  cistern.core.redis_sentinel:
    phase: "{{ __redis_phase_and_host[0] }}"
    sentinel: "{{ __redis_sentinel }}"
  when:
    - inventory_hostname == __redis_phase_and_host[1]
    - __redis_phase_and_host[0] != 'restart' or redis_restart_policy == 'rolling'
