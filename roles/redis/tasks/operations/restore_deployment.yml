---
# Runs on the instances of the deployment in cistern_target.

- name: List the backups
  ansible.builtin.import_tasks: restore_module.yml
  vars:
    __redis_restore_action: list the backups
    __redis_restore_selector: ''
  when: __redis_restore.is_per_member or redis_restore_to | default('', true) == ''
  tags: [redis, redis_restore]

- name: Collect the backup lists of all members
  ansible.builtin.set_fact:
    __redis_restore_listings: "{{ __redis_restore.listings }}"
  tags: [redis, redis_restore]

- name: Show the backups
  ansible.builtin.debug:
    msg: "{{ lookup('cistern.core.spec', 'redis.backup_listing') }}"
  when:
    - redis_restore_to | default('', true) == ''
    - __redis_restore.prints_listing
  tags: [redis, redis_restore]

- name: Copy the backup to the primary
  ansible.builtin.include_tasks:
    file: restore_transfer.yml
    apply:
      tags: [redis, redis_restore]
  when:
    - redis_restore_to | default('', true) != ''
    - __redis_restore.is_per_member and not ansible_check_mode
  tags: [redis, redis_restore]

- name: Restore the backup
  when: redis_restore_to | default('', true) != ''
  tags: [redis, redis_restore]
  block:
    - name: Restore the backup
      ansible.builtin.import_tasks: restore_module.yml

    - name: Fail if no host has restored the backup
      ansible.builtin.assert:
        that: __redis_restore.error == ''
        fail_msg: "{{ __redis_restore.error }}"
        quiet: true
      run_once: true

- name: Check the health of the deployment
  ansible.builtin.import_tasks: health.yml
  vars:
    __redis_verifies: >-
      {{ __redis_restored is changed }}
