---
# A cluster without citus_backup lacks the service that reads a repository. Its unit is in /run, so a reboot removes it.

- name: Check whether pgBackRest is installed
  ansible.builtin.stat:
    path: /usr/bin/pgbackrest
    get_checksum: false
  register: __citus_pgbackrest

- name: Install pgBackRest
  cistern.core.apt:
    name: pgbackrest
    update_cache: true
  when: not __citus_pgbackrest.stat.exists and not ansible_check_mode

- name: Install the restore service
  cistern.core.systemd_units:
    service: "{{ lookup('cistern.core.spec', 'citus.restore_units') }}"
  register: __citus_restore_tools

- name: Stop a dry run that cannot read the repository
  ansible.builtin.fail:
    msg: >-
      [RESTORE_TOOLS_MISSING] Check mode does not install the restore service, which a cluster without citus_backup lacks.
      Run this command once without --check and without citus_restore_to. That installs the service and lists the restore points.
  when: ansible_check_mode and __citus_restore_tools is changed
