---
# The tasks of cistern.core.redis_backup.

- name: Validate the variables
  ansible.builtin.import_tasks: preflight.yml
  vars: {__cistern_operation: redis_backup}
  tags: [always]

- name: Check that the selected deployments have backups configured
  ansible.builtin.assert:
    that: __redis_errors == []
    fail_msg: "{{ __redis_errors | join('; ') }}. No host was touched."
    quiet: true
  vars: {__redis_errors: "{{ lookup('cistern.core.spec', 'redis.backup_errors') }}"}
  run_once: true
  tags: [always]

- name: Back up the selected deployments
  vars: {__redis_targets: "{{ lookup('cistern.core.spec', 'redis.backup_targets') }}"}
  block:
    - name: Skip unreachable hosts
      ansible.builtin.import_tasks: reach.yml

    - name: Install and configure the backup jobs
      ansible.builtin.import_tasks: ../backup_jobs.yml
      when: redis_deployment in __redis_targets
      tags: [redis, redis_backup]

    - name: Take a backup now
      ansible.builtin.include_tasks: {file: backup_now.yml, apply: {tags: [redis, redis_backup]}}
      loop: "{{ __redis_targets }}"
      loop_control:
        loop_var: __redis_backup_target
      tags: [redis, redis_backup]
