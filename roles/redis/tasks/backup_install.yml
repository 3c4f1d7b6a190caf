---
# Included where packages of a backup are missing.

- name: Backup | Install the packages
  ansible.builtin.apt:
    name: "{{ __redis_backup_installed.missing }}"
    state: present
    install_recommends: false
    update_cache: true
    # the lists of an hour ago will do where they have the packages
    cache_valid_time: "{{ 3600 if __redis_backup_installed.unseen == '' else 0 }}"
    lock_timeout: 600
  when: not ansible_check_mode or __redis_backup_installed.unseen == ''

- name: Backup | Report what a check run cannot know
  ansible.builtin.debug:
    msg: >-
      [APT_VERSIONS_UNKNOWN] {{ inventory_hostname }}: which versions of {{ __redis_backup_installed.missing | join(', ') }} come is not known yet:
      {{ __redis_backup_installed.unseen }}
  when: ansible_check_mode and __redis_backup_installed.unseen != ''

- name: Backup | Install programs, secrets and units with their packages
  cistern.core.systemd_units:
    service: __redis_backup_units_args
