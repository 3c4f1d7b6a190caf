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

- name: Restore | List the backups
  ansible.builtin.import_tasks: restore_module.yml
  vars:
    __redis_restore_action: List the backups
    __redis_restore_selector: ''
  when: not __redis_restore_is_requested or __redis_restore_is_per_member
  tags: [redis, redis_restore]

- name: Restore | Collect the listings of all members
  ansible.builtin.set_fact:
    __redis_restore_listings: >-
      {{ dict(__redis_restore_results | selectattr('1.snapshots', 'defined') | map('first')
              | zip(__redis_restore_results | selectattr('1.snapshots', 'defined') | map(attribute='1.snapshots')))
         if __redis_restore_is_per_member else none }}
  tags: [redis, redis_restore]

- name: Restore | Show the backups
  ansible.builtin.debug:
    msg: "{{ (__redis_restore_listings or __redis_restored.snapshots) | cistern.core.redis_backup_lines }}"
  when:
    - not __redis_restore_is_requested
    - not __redis_backup_is_shared or inventory_hostname == __redis_restore_members | select('in', ansible_play_hosts) | first
  tags: [redis, redis_restore]

- name: Restore | Copy the backup to the primary
  ansible.builtin.include_tasks:
    file: restore_transfer.yml
    apply:
      tags: [redis, redis_restore]
  when: __redis_restore_is_requested and __redis_restore_is_per_member and not ansible_check_mode
  tags: [redis, redis_restore]

- name: Restore | Restore the backup
  when: __redis_restore_is_requested
  tags: [redis, redis_restore]
  block:
    - name: Restore | Restore the backup
      ansible.builtin.import_tasks: restore_module.yml

    # A host that has failed has already reported the real cause.
    - name: Restore | Fail if no host has restored the backup
      ansible.builtin.assert:
        that: __redis_restore_results | selectattr('1.acted', 'defined') | selectattr('1.acted') | list != []
        fail_msg: "{{ __redis_restore_nobody }}"
        quiet: true
      when: __redis_restore_members | difference(ansible_play_hosts) == []
      run_once: true

- name: Check the health of the deployment
  ansible.builtin.import_tasks: health.yml
  vars:
    __redis_verifies: >-
      {{ __redis_restored is changed }}
