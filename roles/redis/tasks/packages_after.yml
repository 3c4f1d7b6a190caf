---
# Included where more is to be done than to install: in a check run, where the default instance must not start, where somebody
# cares for the version that came, or where a hold is not as wanted.

- name: Install | Report what a check run cannot know
  ansible.builtin.debug:
    msg: >-
      [APT_VERSIONS_UNKNOWN] {{ inventory_hostname }}: which versions of {{ __redis_wanted_packages | join(', ') }} come is not known yet:
      {{ __redis_facts.unseen }}
  when: ansible_check_mode and __redis_wanted_packages != [] and __redis_facts.unseen != ''

- name: Install | Keep the packaged default instance from starting at boot where the inventory has none
  ansible.builtin.systemd_service:
    name: redis-server.service
    enabled: false
  when: >-
    'redis-server' in __redis_wanted_packages and 'redis-server' not in __redis_facts.packages
    and not __redis_machine.unnamed and not ansible_check_mode

# that apt has installed what it was told, it says itself
- name: Install | Observe the machine again
  ansible.builtin.include_tasks:
    file: "{{ __redis_observe_again | default('machine.yml') }}"
    apply:
      tags: [redis, redis_install]
  when: __redis_cares_for_version

- name: Install | Compare the pin with what came
  ansible.builtin.assert:
    that: __redis_wanted_packages == []
    fail_msg: >-
      [APT_VERSION_UNAVAILABLE] redis_version is {{ redis_version }}, and no source of {{ inventory_hostname }} offers it; installed is
      {{ __redis_facts.packages['redis-server'].version | default('nothing') }}. Write a version that the repository has.
    quiet: true
  when: __redis_cares_for_version and not ansible_check_mode

- name: Install | Hold the packages at this version
  ansible.builtin.dpkg_selections:
    name: "{{ __redis_package }}"
    selection: "{{ 'hold' if redis_package_hold | bool else 'install' }}"
  loop: "{{ __redis_wrongly_held }}"
  loop_control:
    loop_var: __redis_package
