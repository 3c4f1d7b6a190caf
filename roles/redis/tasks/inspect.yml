---
- name: Inspect the host
  ansible.builtin.import_tasks: machine.yml
  # An operation has a scope: the hosts of its target.
  when: inventory_hostname in __redis_check.scope.hosts | default([inventory_hostname])

- name: Protect the files of a server that has started without all of its data
  cistern.core.redis_config:
    phase: keep
    instance: "{{ __redis_instance }}"
  when: __redis_observed.instance.endangers_files | default(false)

- name: Compare the Redis variables with the current state of the hosts
  cistern.core.redis_check:
    machines: true
  register: __redis_plan
  run_once: true
  check_mode: false
