---
# A new group starts as one ordinary server, so creating a cluster and converting an existing one are the same procedure.

- name: Restart the primaries under Patroni
  cistern.core.citus_patroni: {operation: start, node: "{{ __citus_server }}"}
  when:
    - __citus_changes.needs_patroni
    - __citus_node.is_primary

- name: Start the standbys
  cistern.core.citus_patroni: {operation: start, node: "{{ __citus_server }}"}
  when:
    - __citus_changes.needs_patroni
    - not __citus_node.is_primary

- name: Inspect the node under Patroni
  ansible.builtin.include_tasks: {file: inspect_node.yml, apply: {tags: [citus, citus_configure]}}
  when: not __citus_changes.is_settled
