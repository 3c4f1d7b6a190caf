---
# Installs the backup jobs, or removes them if redis_backup is no longer set.

- name: Test changed backup settings before installing them
  cistern.core.backup_probe:
    repository: "{{ lookup('cistern.core.spec', 'redis.backup_probe') }}"
    create: "{{ __redis_backup.creates_repository }}"
    enforce: true
    print_warnings: "{{ __redis_backup.is_first_probe }}"
  when: __redis_backup.needs_probe
  # The hosts of a deployment must keep using the same repository.
  any_errors_fatal: true

- name: Configure the backup jobs
  cistern.core.systemd_units:
    service: "{{ __redis_backup_units }}"
    requires_packages: true
    fail_if_refused: true
  register: __redis_backup_installed

- name: Install missing backup packages, then configure the jobs
  when: __redis_backup_installed.missing != []
  block:
    - name: Install the backup packages
      cistern.core.apt:
        name: "{{ __redis_backup_installed.missing }}"
        state: present
        update_cache: true
        cache_valid_time: "{{ 3600 if __redis_backup_installed.versions_unknown_reason == '' else 0 }}"
      when: not ansible_check_mode or __redis_backup_installed.versions_unknown_reason == ''

    - name: Warn that package versions are unknown in check mode
      ansible.builtin.debug:
        msg: >-
          [APT_VERSIONS_UNKNOWN] {{ inventory_hostname }}: the versions of {{ __redis_backup_installed.missing | join(', ') }} are not known yet:
          {{ __redis_backup_installed.versions_unknown_reason }}
      when: ansible_check_mode and __redis_backup_installed.versions_unknown_reason != ''

    - name: Configure the backup jobs after installing their packages
      cistern.core.systemd_units:
        service: "{{ __redis_backup_units }}"
