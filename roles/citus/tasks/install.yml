---
- name: Install the CA certificates that HTTPS repositories need
  cistern.core.apt:
    name: ca-certificates
    update_cache: true
  when: "'ca-certificates' in __citus_packages.missing and not ansible_check_mode"

- name: Check that the repositories provide the requested versions
  cistern.core.apt_candidates:
    sources: "{{ __citus_apt_query.sources }}"
    path: "{{ __citus_apt_query.path }}"
    packages: "{{ __citus_apt_query.packages }}"
  register: __citus_offered
  check_mode: false
  when: __citus_packages.is_server_missing

- name: Require the same Citus series on all nodes
  ansible.builtin.assert:
    that: __citus_series_error == ''
    fail_msg: "{{ __citus_series_error }}"
    quiet: true
  vars: {__citus_series_error: "{{ lookup('cistern.core.spec', 'citus.series_error') }}"}
  when: __citus_packages.is_server_missing

- name: Add the repositories and their keys
  cistern.core.managed_files:
    files: "{{ __citus_packages.files }}"
  when: __citus_packages.is_server_missing

# The package would choose the next free UID, but a backup repository on NFS needs the same UID on all nodes.
- name: Create the user postgres unless it exists
  ansible.builtin.command:
    argv: [systemd-sysusers, --inline, 'u postgres {{ citus_postgres_uid }} "PostgreSQL administrator" /var/lib/postgresql /bin/bash']
  register: __citus_user_created
  changed_when: "'Creating user' in __citus_user_created.stderr"
  when: __citus_packages.is_server_missing

- name: Install the packages
  cistern.core.apt:
    name: "{{ __citus_packages.install }}"
    state: present
    update_cache: true
  # In check mode, APT may not have the repositories or their package lists yet.
  when: __citus_packages.missing != [] and not ansible_check_mode

- name: Report the missing packages in check mode
  ansible.builtin.debug:
    msg: "install {{ __citus_packages.missing | join(', ') }}"
  changed_when: true
  when: __citus_packages.missing != [] and ansible_check_mode

- name: Inspect the node after installing the packages
  ansible.builtin.import_tasks: inspect_node.yml

- name: Set or remove the apt hold on the packages
  cistern.core.apt:
    name: "{{ __citus_packages.wrongly_held }}"
    selection: "{{ __citus_packages.selection }}"
  when: __citus_packages.wrongly_held != []
