---
# A restore ends with a run of the whole role. These tasks raise the refusals of that run while the servers still work.

- name: Validate the inventory against the observed state, except for the data
  cistern.core.citus_check: {machines: true, replaces_data: true}
  register: __citus_validated
  run_once: true
  check_mode: false

- name: Check that the proxies are reachable
  ansible.builtin.include_role:
    name: proxy
    tasks_from: reach
    rolespec_validate: false
    apply: {tags: [citus, citus_restore], any_errors_fatal: true}
  vars:
    __proxy_service: citus
    __proxy_hosts: "{{ lookup('cistern.core.spec', 'proxy.included_hosts') }}"
  when: __proxy_hosts != []
  run_once: true

- name: Check the prerequisites and apply the firewall rules
  ansible.builtin.import_tasks: ../prepare.yml
