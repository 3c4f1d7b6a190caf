---
# Precedes install.yml if the repository, its key or the version pin differs.

# APT stops working if a repository is listed with two different keys.
- name: Search for other APT sources of the repository
  ansible.builtin.find:
    paths: [/etc/apt, /etc/apt/sources.list.d]
    patterns: ['*.list', '*.sources']
    excludes: [cistern-redis.sources]
    contains: "{{ __redis_apt.source_pattern }}"
    read_whole_file: true
  register: __redis_other_sources
  when: __redis_apt.source_pattern != ''

- name: Refuse to list the repository twice
  ansible.builtin.fail:
    msg: >-
      [APT_SOURCE_DUPLICATE] {{ inventory_hostname }} already lists the repository of redis_package_source in
      {{ __redis_other_sources.files | map(attribute='path') | join(', ') }}, and APT rejects a second entry with another key.
      Remove that entry and rerun. Cistern then adds its own.
  when: __redis_other_sources.files | default([]) != []

- name: Install the CA certificates that HTTPS repositories need
  ansible.builtin.apt:
    name: ca-certificates
    update_cache: true
    lock_timeout: 600
    install_recommends: false
  when: "'ca-certificates' in __redis_apt.missing and not ansible_check_mode"

- name: Verify the repository's signature
  cistern.core.apt_candidates:
    sources:
      - "{{ __redis_apt.source | combine({} if __redis_apt.source.key_url else {'key_content': lookup('ansible.builtin.file', __redis_apt.source.key)}) }}"
    packages: []
  register: __redis_signature
  check_mode: false
  when: __redis_apt.source is not none

- name: Configure the repository, its key and the version pin
  cistern.core.managed_files:
    files: "{{ (__redis_signature.key_files if __redis_apt.source is not none and __redis_apt.source.key_url else []) + __redis_apt.files }}"
