---
# The verb of playbooks/citus_backup.yml: what the timers do at their times.

- name: Backup | Validate the inventory
  ansible.builtin.import_tasks: validate.yml
  tags: [always]

- name: Backup | Validate the request
  ansible.builtin.assert:
    that: __citus_backup_now_error == ''
    fail_msg: "{{ __citus_backup_now_error }}. No host was touched."
    quiet: true
  run_once: true
  tags: [always]

- name: Backup | Lock the cluster
  ansible.builtin.import_tasks: lock.yml

- name: Backup | Back up each node
  cistern.core.citus_backup:
    unit: "{{ __citus_backup_unit }}"
    state: "{{ __citus_backup_state }}"
    verb: "{{ 'full' if citus_backup_full | default(false) | bool else 'differential' }}"
  when: __citus_state == 'present'
  tags: [citus, citus_backup]

- name: Backup | Make a restore point
  cistern.core.citus_backup:
    unit: "{{ __citus_backup_unit }}"
    state: "{{ __citus_backup_state }}"
    verb: point
    name: "{{ citus_backup_point | default('') }}"
    confirm: "{{ cistern_confirm | default([]) }}"
  when: __citus_is_coordinator
  tags: [citus, citus_backup]
