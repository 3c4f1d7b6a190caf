---
# Precedes install.yml if the repository, its key or the version pin differs.

- name: Install the CA certificates that HTTPS repositories need
  cistern.core.apt:
    name: ca-certificates
    update_cache: true
  when: "'ca-certificates' in __redis_apt.missing and not ansible_check_mode"

- name: Verify the repository's signature, and that it offers redis_version
  cistern.core.apt_candidates:
    sources: >-
      {{ [] if __redis_apt.source is none else [__redis_apt.source
      | combine({} if __redis_apt.source.key_url else {'key_content': lookup('ansible.builtin.file', __redis_apt.source.key, rstrip=false)})] }}
    path: "{{ __redis_apt.sources_file }}"
    packages: "{{ __redis_apt.wanted }}"
  register: __redis_signature
  check_mode: false
  # Otherwise the machine's other instances, which skip this task, would apply their changes.
  any_errors_fatal: true
  when: __redis_apt.source is not none or __redis_apt.wanted != []

- name: Configure the repository, its key and the version pin
  cistern.core.managed_files:
    files: "{{ __redis_apt.files + ([] if __redis_apt.source is none else __redis_signature.files) }}"
