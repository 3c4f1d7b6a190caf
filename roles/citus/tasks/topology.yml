---
# The coordinator connects to the other nodes, and reports the progress of shard moves.

- name: Add, drain and remove nodes
  cistern.core.citus_node:
    cluster: "{{ __citus_topology }}"
  register: __citus_joined
  when: __citus_node.is_coordinator and __citus_node.is_present

- name: Stop Patroni in the drained groups and remove them
  ansible.builtin.include_tasks:
    file: detach.yml
    apply:
      tags: [citus, citus_topology]
  when:
    - __citus_check.ha
    - __citus_node.has_leaving_groups

- name: Stop the servers of removed nodes
  ansible.builtin.include_tasks:
    file: stop.yml
    apply:
      tags: [citus, citus_topology]
  when: __citus_changes.needs_stop
