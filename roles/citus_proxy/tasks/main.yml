---
- name: Validate the Citus and proxy variables
  cistern.core.citus_check:
  register: __citus_check
  run_once: true
  check_mode: false
  vars: {ansible_pipelining: true}

- name: Install, configure or remove the Citus proxy
  ansible.builtin.import_role: {name: proxy, tasks_from: apply, rolespec_validate: false}
  vars: {ansible_pipelining: true, __proxy_service: citus}
