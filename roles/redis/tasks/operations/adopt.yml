---
# The tasks of cistern.core.redis_adopt.

- name: Validate the options
  cistern.core.redis_adopt:
    deployment: "{{ cistern_target | default('') }}"
    directory: "{{ redis_adopt_dir | default('') }}"
  run_once: true
  tags: [always]

# no_log would hide a connection error in the next task.
- name: Connect to the hosts
  ansible.builtin.ping:
  tags: [redis, redis_adopt]

# The module's raw output contains the servers' passwords, so no_log is not optional. The next task reports inspection errors.
- name: Inspect the Redis server and the Sentinel
  cistern.core.redis_inspect:
    instance: "{{ redis_instance }}"
    password: "{{ redis_password | default('') }}"
    sentinel_password: "{{ redis_sentinel_password | default('') }}"
  register: __redis_inspected
  no_log: true
  tags: [redis, redis_adopt]

- name: Write the inventory
  cistern.core.redis_adopt:
    deployment: "{{ cistern_target }}"
    directory: "{{ redis_adopt_dir }}"
    inspected: __redis_inspected
  run_once: true
  tags: [redis, redis_adopt]
