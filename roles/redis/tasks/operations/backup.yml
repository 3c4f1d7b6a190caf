---
# The tasks of cistern.core.redis_backup: converges the backup jobs alone, and takes a backup on request.

- name: Validate the variables
  ansible.builtin.import_tasks: ../validate.yml
  vars: {__cistern_operation: redis_backup}
  tags: [always]

- name: Check that cistern_target names a deployment that has backups configured
  ansible.builtin.assert:
    that: __redis_errors == []
    fail_msg: "{{ __redis_errors | join('; ') }}. No host was touched."
    quiet: true
  vars: {__redis_errors: "{{ lookup('cistern.core.spec', 'redis.backup_errors') }}"}
  run_once: true
  when: cistern_target is defined
  tags: [always]

- name: Skip unreachable hosts
  ansible.builtin.import_tasks: reach.yml
  vars: {__redis_changes_other_deployments: true}

- name: Install and configure the backup jobs
  ansible.builtin.import_tasks: ../backup_jobs.yml
  tags: [redis, redis_backup]

- name: Take a backup now
  ansible.builtin.include_tasks: {file: backup_now.yml, apply: {tags: [redis, redis_backup]}}
  vars: {__redis_backup_target: "{{ cistern_target }}"}
  when: cistern_target is defined
  tags: [redis, redis_backup]
