---
# Part of site.yml. __site_hosts is {role: hosts}. With __site_is_unchanged, no earlier role has changed a host, so the
# first inspection still applies.

- name: Prevent concurrent Cistern runs on the Redis deployments
  ansible.builtin.include_role: {name: cistern.core.redis, tasks_from: lock, rolespec_validate: false}
  vars: {__redis_lock_targets: "{{ __site_hosts.redis }}"}
  when: "'redis' in __site_hosts and not ansible_check_mode"
  run_once: true
  tags: [always]

- name: Prevent concurrent Cistern runs on the Citus cluster
  ansible.builtin.include_role: {name: cistern.core.citus, tasks_from: lock, rolespec_validate: false}
  when: "'citus' in __site_hosts and not ansible_check_mode"
  run_once: true
  tags: [always]

# The firewall must allow a new member before it connects to its peers.
- name: Apply the firewall role
  ansible.builtin.include_role: {name: cistern.core.firewall, rolespec_validate: false}
  when: inventory_hostname in __site_hosts.firewall | default([])
  tags: [always]

- name: Apply the Redis role
  ansible.builtin.include_role: {name: cistern.core.redis, rolespec_validate: false}
  vars: {__site_is_unchanged: "{{ 'firewall' not in __site_hosts or ansible_check_mode }}"}
  when: inventory_hostname in __site_hosts.redis | default([])
  tags: [always]

- name: Apply the Citus role
  ansible.builtin.include_role: {name: cistern.core.citus, rolespec_validate: false}
  vars: {__site_is_unchanged: "{{ ('firewall' not in __site_hosts and 'redis' not in __site_hosts) or ansible_check_mode }}"}
  when: inventory_hostname in __site_hosts.citus | default([])
  tags: [always]

# Cache warming needs the CA that the Citus role creates.
- name: Apply the cache role
  ansible.builtin.include_role: {name: cistern.core.cache, rolespec_validate: false}
  when: inventory_hostname in __site_hosts.cache | default([])
  tags: [always]

- name: Apply the monitoring role
  ansible.builtin.include_role: {name: cistern.core.monitoring, rolespec_validate: false}
  when: inventory_hostname in __site_hosts.monitoring | default([])
  tags: [always]
