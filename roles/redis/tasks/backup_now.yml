---
# A backup at once: each instance of the deployment is asked, and the one that has the turn takes it.

- name: Lock the deployment
  ansible.builtin.import_tasks: lock.yml
  vars:
    __redis_lock_targets: ["{{ redis_backup_now }}"]

- name: Note the moment that the shards of a cluster have in common
  ansible.builtin.set_fact:
    __redis_backup_moment: "{{ now().timestamp() | int }}"
  run_once: true

- name: Take one where the instance is elected
  cistern.core.redis_backup:
    unit: "{{ __redis_backup.unit }}@now.service"
    result: "{{ __redis_backup.state }}/now.json"
    moment: "{{ __redis_backup_moment if __redis_server.is_cluster else omit }}"
    confirm: "{{ cistern_confirm | default([]) }}"
  register: __redis_backup_taken
  when: redis_deployment == redis_backup_now and redis_backup | default({}, true) != {}

- name: Fail where nobody took one
  ansible.builtin.assert:
    that: >-
      ansible_check_mode or ansible_play_hosts_all | map('extract', hostvars) | selectattr('__redis_backup_taken.took', 'defined')
      | selectattr('__redis_backup_taken.took') | list != []
    fail_msg: >-
      [BACKUP_NOT_TAKEN] No instance of {{ redis_backup_now }} has taken a backup; what each of them says stands above. playbooks/doctor.yml says
      how the deployment is.
    quiet: true
  run_once: true

- name: Fail where a shard was not copied
  ansible.builtin.assert:
    that: >-
      ansible_check_mode or ansible_play_hosts_all | map('extract', hostvars) | selectattr('__redis_backup_taken.snapshot.id', 'defined')
      | selectattr('__redis_backup_taken.snapshot.id', 'equalto', '%08x' | format(__redis_backup_moment | int)) | list != []
    fail_msg: >-
      [BACKUP_INCOMPLETE] The backup of {{ redis_backup_now }} is not whole, because a shard was not copied; what each instance says stands above. A
      restore takes the newest that is whole.
    quiet: true
  when: redis_deployment == redis_backup_now and __redis_server.is_cluster and __redis_server.deployment.nodes[0].host == inventory_hostname
