---
- name: Restart Redis
  cistern.core.redis_config:
    phase: restart
    force_restart: "{{ __redis_forces_restart | default(false) }}"
    instance: "{{ __redis_instance }}"
  register: __redis_restarted
  when: __redis_restart.batch == __redis_batch
