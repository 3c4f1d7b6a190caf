---
- name: Install the Python libraries
  cistern.core.apt:
    name: "{{ __cache_installed.missing }}"
    state: present
    update_cache: true
    # Package lists up to an hour old are sufficient if they contain the packages.
    cache_valid_time: "{{ 3600 if __cache_installed.versions_unknown_reason == '' else 0 }}"
  when: __cache_installed.missing != [] and (not ansible_check_mode or __cache_installed.versions_unknown_reason == '')

- name: Warn that package versions are unknown in check mode
  ansible.builtin.debug:
    msg: "[APT_VERSIONS_UNKNOWN] {{ inventory_hostname }}:
      the versions of {{ __cache_installed.missing | join(', ') }} are not known yet: {{ __cache_installed.versions_unknown_reason }}"
  when: ansible_check_mode and __cache_installed.versions_unknown_reason != ''

- name: Install the cache warming and metrics jobs after their Python libraries
  cistern.core.systemd_units:
    service: "{{ lookup('cistern.core.spec', 'cache.units') }}"
  when: __cache_installed.missing != []

- name: Copy the data files for cache warming
  ansible.builtin.include_tasks: data_files.yml
  when: __cache_data_files.files != {}
