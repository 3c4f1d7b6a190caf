---
- name: Check the Patroni version
  ansible.builtin.include_tasks:
    file: patroni_version.yml
    apply:
      tags: [always]
  when: inventory_hostname in __citus_validated.without_patroni
  tags: [always]

- name: Check the proxies that --limit excludes
  ansible.builtin.include_role:
    name: proxy
    tasks_from: guard
    rolespec_validate: false
    apply: {tags: [citus, citus_configure], any_errors_fatal: true}
  vars:
    __proxy_service: citus
    __proxy_hosts: "{{ lookup('cistern.core.spec', 'proxy.excluded_hosts') }}"
  when:
    - ansible_limit is defined
    - __citus_cluster_needs_run
    - __proxy_hosts != []
  run_once: true
  tags: [citus, citus_configure]

# The firewall must admit a new node before it connects to its peers.
- name: Apply the firewall rules
  ansible.builtin.include_role: {name: firewall, rolespec_validate: false, apply: {tags: [citus]}}
  when: not __cistern_in_site | default(false) and lookup('cistern.core.spec', 'firewall.is_enabled')
  tags: [citus, firewall]

- name: Prevent concurrent Cistern runs
  ansible.builtin.import_tasks: lock.yml
  when: __citus_cluster_needs_run
