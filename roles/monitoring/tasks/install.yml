---
# Included where packages are missing.

- name: Install | Install the packages without starting them
  ansible.builtin.apt:
    name: "{{ __monitoring_packages }}"
    update_cache: true
    # the lists of an hour ago will do where they have the packages
    cache_valid_time: "{{ 3600 if __monitoring_configured.unseen == '' else 0 }}"
    lock_timeout: 600
    install_recommends: false
    # the packaged defaults must not run: they listen on every address
    policy_rc_d: 101
  when: not ansible_check_mode or __monitoring_configured.unseen == ''

- name: Install | Report what a check run cannot know
  ansible.builtin.debug:
    msg: >-
      [APT_VERSIONS_UNKNOWN] {{ inventory_hostname }}: which versions of {{ __monitoring_packages | join(', ') }} come is not known yet:
      {{ __monitoring_configured.unseen }}
  when: ansible_check_mode and __monitoring_configured.unseen != ''

- name: Install | Apply files and units
  cistern.core.systemd_units:
    service: __monitoring_units_args
