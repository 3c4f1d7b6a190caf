---
# The last tasks of the role and of each operation. The caller selects the host in __citus_verifies.

- name: Check that all nodes serve their shards
  cistern.core.citus_health:
    database: "{{ citus_database }}"
    port: "{{ citus_port }}"
    nodes: "{{ __citus_node.endpoints }}"
  register: __citus_verified
  when: __citus_verifies
  tags: [always, health]

- name: Report the health of the cluster
  cistern.core.health:
    strict: "{{ health_strict | default(false) }}"
  run_once: true
  check_mode: false
  when: not __cistern_in_site | default(false)
  tags: [always, health]
