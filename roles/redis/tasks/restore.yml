---
# The verb of playbooks/redis_restore.yml: each instance of the deployment is asked at once, and the primary among them is
# restored into. What a name means is in vars/main/backup.yml.

- name: Restore | Validate the inventory
  ansible.builtin.import_tasks: validate.yml
  vars:
    __redis_validate_target: redis_restore
  tags: [always]

- name: Restore | Validate the request
  ansible.builtin.assert:
    that: __redis_restore_errors == []
    fail_msg: "{{ __redis_restore_errors | join('\n') }}. No host was touched."
    quiet: true
  run_once: true
  tags: [always]

- name: Restore | Lock the deployment
  ansible.builtin.import_tasks: lock.yml
  vars:
    __redis_lock_targets: ["{{ redis_restore }}"]
  when: redis_restore_from | default('', true) != ''

- name: Restore | Leave where the host is of another deployment
  ansible.builtin.meta: end_role
  when: redis_deployment != redis_restore
  tags: [redis, redis_restore]

# of a cluster one host does it, and sends each key to the primary of its slot
- name: Restore | Restore into the primary
  cistern.core.redis_restore:
    deployment: "{{ __redis_restore_deployment }}"
    unit: "{{ __redis_backup_unit }}"
    state: "/var/lib/cistern/redis-backup/{{ __redis_name }}"
    backup: "{{ redis_restore_from | default('') }}"
    source: "{{ __redis_restore_source }}"
    series: "{{ redis_restore_source | default(redis_deployment, true) }}"
    only: "{{ __redis_restore_chosen.only }}"
    without: "{{ __redis_restore_chosen.without }}"
    password: "{{ redis_password }}"
    sentinel_password: "{{ __redis_sentinel_password if __redis_is_replicated else '' }}"
  register: __redis_restored
  tags: [redis, redis_restore]

- name: Restore | List the backups
  ansible.builtin.debug:
    msg: "{{ __redis_restored.snapshots | cistern.core.redis_backup_lines }}"
  when: __redis_restored.snapshots is defined
  run_once: true
  tags: [redis, redis_restore]

- name: Restore | Fail where there was no primary
  ansible.builtin.assert:
    that: >-
      ansible_play_hosts_all | map('extract', hostvars) | selectattr('__redis_restored.acted', 'defined')
      | selectattr('__redis_restored.acted') | list != []
    fail_msg: "{{ __redis_restore_nobody }}"
    quiet: true
  run_once: true
  tags: [redis, redis_restore]

- name: Check the health of the deployment
  ansible.builtin.import_tasks: health.yml
  vars:
    __redis_verifies: >-
      {{ __redis_restored is changed }}
