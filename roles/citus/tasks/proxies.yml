---
- name: Update the proxies of the application hosts
  ansible.builtin.include_role:
    name: proxy
    tasks_from: follow
    rolespec_validate: false
    apply: {tags: [citus, citus_configure], any_errors_fatal: true}
  vars:
    __proxy_service: citus
    __proxy_hosts: "{{ lookup('cistern.core.spec', 'proxy.included_hosts') }}"
  when:
    - __citus_moves_proxies | default(false) or not __cistern_updates_proxies | default(false)
    - __proxy_hosts != []
  run_once: true
  tags: [citus, citus_configure]
