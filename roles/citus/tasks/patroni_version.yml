---
- name: Look up the Patroni version that APT would install
  cistern.core.apt_candidates:
    sources: "{{ __citus_apt_query.sources }}"
    path: "{{ __citus_apt_query.path }}"
    packages: [{name: patroni, suggest_prefix: patroni}]
  register: __citus_patroni_offered
  check_mode: false

- name: Require a Patroni version that supports Citus
  ansible.builtin.assert:
    that: __citus_patroni_error == ''
    fail_msg: "{{ __citus_patroni_error }}. Nothing was changed."
    quiet: true
