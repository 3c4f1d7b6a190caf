---
# Backs up the deployment __redis_backup_target now. Each instance runs the job, and only the elected one copies its data.

- name: Prevent concurrent Cistern runs
  ansible.builtin.import_tasks: ../lock.yml
  vars:
    __redis_lock_targets: ["{{ __redis_backup_target }}"]

- name: Record one backup timestamp for all shards
  ansible.builtin.set_fact:
    __redis_backup_timestamp: "{{ now().timestamp() | int }}"
  run_once: true

- name: Take the backup on one instance of the deployment, or of each shard
  cistern.core.redis_backup:
    unit: "{{ __redis_backup.unit }}@now.service"
    result: "{{ __redis_backup.state }}/now.json"
    timestamp: "{{ __redis_backup_timestamp if __redis_server.is_cluster else omit }}"
    confirm: "{{ cistern_confirm | default([]) }}"
  register: __redis_backup_taken
  when: redis_deployment == __redis_backup_target and redis_backup | default({}, true) != {}

- name: Fail if no instance took a backup
  ansible.builtin.assert:
    that: >-
      ansible_check_mode or ansible_play_hosts_all | map('extract', hostvars) | selectattr('__redis_backup_taken.performed', 'defined')
      | selectattr('__redis_backup_taken.performed') | list != []
    fail_msg: >-
      [BACKUP_NOT_TAKEN] No instance of {{ __redis_backup_target }} has taken a backup. See the results above, and run
      cistern.core.doctor to check the deployment.
    quiet: true
  run_once: true

- name: Fail if a shard was not backed up
  ansible.builtin.assert:
    that: >-
      ansible_check_mode or ansible_play_hosts_all | map('extract', hostvars) | selectattr('__redis_backup_taken.snapshot.id', 'defined')
      | selectattr('__redis_backup_taken.snapshot.id', 'equalto', '%08x' | format(__redis_backup_timestamp | int)) | list != []
    fail_msg: >-
      [BACKUP_INCOMPLETE] The backup of {{ __redis_backup_target }} is incomplete, because a shard was not copied. See the results above.
      A restore uses the newest complete backup.
    quiet: true
  when:
    - redis_deployment == __redis_backup_target
    - __redis_server.is_cluster and __redis_server.is_leader
