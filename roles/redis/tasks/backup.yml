---
# Backups of an instance: installed where they are declared, taken away where they are not any more; one at once where an
# operator asks for it. What a name means is in vars/main/backup.yml.

- name: Backup | Validate the inventory
  ansible.builtin.import_tasks: validate.yml
  tags: [always]

- name: Backup | Validate the request
  ansible.builtin.assert:
    that: __redis_backup_now_error == ''
    fail_msg: "{{ __redis_backup_now_error }}. No host was touched."
    quiet: true
  run_once: true
  when: redis_backup_now is defined
  tags: [always]

# it costs no worker, where each task that is skipped costs one a host
- name: Backup | Skip hosts without backups, and deployments with a failed member
  ansible.builtin.meta: end_role
  when: not __redis_backup_is_needed or (__redis_due is defined and __redis_is_halted)
  tags: [redis, redis_backup]

- name: Backup | Install programs, secrets and units
  cistern.core.systemd_units:
    service: dict(__redis_backup_units_args, waits=true)
  register: __redis_backup_installed
  tags: [redis, redis_backup]

- name: Backup | Install the packages, then programs, secrets and units
  ansible.builtin.include_tasks:
    file: backup_install.yml
    apply:
      tags: [redis, redis_backup]
  when: __redis_backup_installed.missing != []
  tags: [redis, redis_backup]

- name: Backup | Take one now
  ansible.builtin.include_tasks:
    file: backup_now.yml
    apply:
      tags: [redis, redis_backup]
  when: redis_backup_now is defined
  tags: [redis, redis_backup]
