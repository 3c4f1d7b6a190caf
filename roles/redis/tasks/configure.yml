---
# The module reads everything again at its end and fails if anything still differs, so an instance that passes is proven.

- name: Configure | Move the primary to its new address before its replicas follow
  cistern.core.redis_config:
    phase: change
    instance: __redis_instance_args
  when: inventory_hostname in __redis_due.due.moved_primaries.values() and not ansible_check_mode and not __redis_is_halted

- name: Configure | Apply files, unit and settings of the server
  cistern.core.redis_config:
    phase: change
    instance: __redis_instance_args
  register: __redis_configured
  when: (__redis_differs or redis_deployment in __redis_due.due.moved_primaries) and not __redis_is_halted
