---
# One exchange compares and makes all of it: files, users, timers. Each program of the cache adds its own to the lists.

- name: Install | Install cache programs and units
  cistern.core.systemd_units:
    service: __cache_units_args
  register: __cache_installed

- name: Install | Leave where that is all
  ansible.builtin.meta: end_role
  when: __cache_installed.missing == [] and __cache_warm_from_files == []

- name: Install | Install what the programs need
  ansible.builtin.apt:
    name: "{{ __cache_installed.missing }}"
    state: present
    install_recommends: false
    update_cache: true
    # the lists of an hour ago will do where they have the packages
    cache_valid_time: "{{ 3600 if __cache_installed.unseen == '' else 0 }}"
    lock_timeout: 600
  when: __cache_installed.missing != [] and (not ansible_check_mode or __cache_installed.unseen == '')

- name: Install | Report what a check run cannot know
  ansible.builtin.debug:
    msg: "[APT_VERSIONS_UNKNOWN] {{ inventory_hostname }}:
      which versions of {{ __cache_installed.missing | join(', ') }} come is not known yet: {{ __cache_installed.unseen }}"
  when: ansible_check_mode and __cache_installed.unseen != ''

- name: Install | Copy the files that families are filled from
  cistern.core.cache_warm_files:
    folder: "{{ __cache_warm_data }}"
    files: "{{ __cache_warm_from_files }}"
  when: __cache_warm_from_files != []
