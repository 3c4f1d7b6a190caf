---
# The tasks of cistern.core.redis_restore_test: restores a backup into a scratch deployment.

- name: Validate the inventory
  ansible.builtin.import_tasks: preflight.yml
  vars: {__cistern_operation: redis_restore_test}
  tags: [always]

- name: Validate the source and target deployments of the restore test
  ansible.builtin.assert:
    that: __redis_errors == []
    fail_msg: "{{ __redis_errors | join('; ') }}. No host was touched."
    quiet: true
  vars: {__redis_errors: "{{ lookup('cistern.core.spec', 'redis.restore_test_errors') }}"}
  run_once: true
  tags: [always]

- name: Restore the newest backup
  ansible.builtin.import_tasks: restore.yml
  vars:
    redis_restore_source: "{{ redis_restore_test_source }}"
    redis_restore_to: latest

- name: Report the restore duration
  ansible.builtin.debug:
    msg: >-
      Backup {{ __redis_restored.snapshot.original_id }} of {{ redis_restore_test_source }} ({{ __redis_restored.snapshot['keys'] }} keys,
      {{ __redis_restored.snapshot.bytes | human_readable }}) was restored into {{ cistern_target }} in {{ __redis_restored.seconds }} s
  when: __redis_restored.seconds | default(none) is not none and not ansible_check_mode
  tags: [redis, redis_restore_test]
