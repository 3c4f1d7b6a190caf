---
# The last tasks of the role and of each operation. An operation selects the host in __citus_verifies.

- name: Check that all nodes serve their shards
  cistern.core.citus_health:
    database: "{{ citus_database }}"
    port: "{{ citus_port }}"
    nodes: "{{ __citus_node.endpoints }}"
  register: __citus_verified
  when: (__citus_verifies and not ansible_check_mode) if __citus_verifies is defined else inventory_hostname == __citus_verifier
  tags: [always, health]

- name: Report the health of the cluster
  cistern.core.health:
    strict: "{{ health_strict | default(false) }}"
  run_once: true
  check_mode: false
  when: not __cistern_in_site | default(false)
  tags: [always, health]
