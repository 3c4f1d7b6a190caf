---
# The tasks of cistern.core.redis_restore. The module runs on every instance of the deployment, and the primary restores the backup.

- name: Validate the inventory
  ansible.builtin.import_tasks: preflight.yml
  vars:
    __cistern_operation: redis_restore
  tags: [always]

- name: Validate cistern_target and the redis_restore_* variables
  ansible.builtin.assert:
    that: __redis_errors == []
    fail_msg: "{{ __redis_errors | join('; ') }}. No host was touched."
    quiet: true
  vars: {__redis_errors: "{{ lookup('cistern.core.spec', 'redis.restore_errors') }}"}
  run_once: true
  tags: [always]

- name: Skip unreachable hosts
  ansible.builtin.import_tasks: reach.yml

- name: Prevent concurrent Cistern runs
  ansible.builtin.import_tasks: ../lock.yml
  vars:
    __redis_lock_targets: ["{{ cistern_target }}"]
  when: redis_restore_to | default('', true) != ''

- name: List or restore the backups of the deployment
  ansible.builtin.include_tasks: restore_deployment.yml
  when: redis_deployment == cistern_target
  tags: [always, redis, redis_restore]
