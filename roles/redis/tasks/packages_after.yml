---
- name: Warn that package versions are unknown in check mode
  ansible.builtin.debug:
    msg: >-
      [APT_VERSIONS_UNKNOWN] {{ inventory_hostname }}: the versions of {{ __redis_apt.missing | join(', ') }} are not known yet:
      {{ __redis_apt.unknown_reason }}
  when: ansible_check_mode and __redis_apt.missing != [] and __redis_apt.unknown_reason != ''

- name: Disable the package's default instance, which the inventory does not use
  ansible.builtin.systemd_service:
    name: "{{ redis_flavor }}-server.service"
    enabled: false
  when: __redis_apt.disables_default_instance and not ansible_check_mode

- name: Inspect the installed packages
  ansible.builtin.include_tasks: {file: "{{ __redis_inspection }}", apply: {tags: [redis, redis_install]}}
  when: __redis_apt.is_pinned

- name: Check that the pinned version is installed
  ansible.builtin.assert:
    that: __redis_apt.missing == []
    fail_msg: >-
      [APT_VERSION_UNAVAILABLE] redis_version is {{ redis_version }}, and no repository of {{ inventory_hostname }} offers it (installed:
      {{ __redis_apt.installed_version }}). Choose a version that the repository has.
    quiet: true
  when: __redis_apt.is_pinned and not ansible_check_mode

- name: Set or remove the apt hold on the packages
  ansible.builtin.dpkg_selections:
    name: "{{ __redis_package }}"
    selection: "{{ 'hold' if redis_package_hold | bool else 'install' }}"
  loop: "{{ __redis_apt.wrongly_held }}"
  loop_control:
    loop_var: __redis_package
