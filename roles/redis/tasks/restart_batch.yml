---
- name: Restart | Restart the instance, or none after one of its deployment has failed
  cistern.core.redis_config:
    phase: restart
    force_restart: "{{ redis_restart is defined }}"
    instance: __redis_instance_args
  register: __redis_restarted
  when: __redis_batches[inventory_hostname] | default(-1) == __redis_batch and not __redis_is_halted
