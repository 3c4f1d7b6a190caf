---
# The tasks of cistern.core.redis_restart: restarts every instance of the deployment in cistern_target.

- name: Validate the variables
  ansible.builtin.import_tasks: preflight.yml
  vars: {__cistern_operation: redis_restart}
  tags: [always]

- name: Inspect the hosts and compare them with the variables
  ansible.builtin.import_tasks: ../inspect.yml
  vars: {__cistern_operation: redis_restart}
  tags: [always]

- name: Prevent concurrent Cistern runs
  ansible.builtin.import_tasks: ../lock.yml
  vars:
    __redis_lock_targets: ["{{ cistern_target }}"]

- name: Restart the instances of the deployment
  ansible.builtin.import_tasks: ../rolling_restart.yml
  vars:
    __redis_forces_restart: true
  tags: [redis, redis_restart]

- name: Check the health of the deployment
  ansible.builtin.import_tasks: health.yml
  vars:
    __redis_verifies: >-
      {{ redis_deployment == cistern_target }}
