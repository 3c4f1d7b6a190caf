---
# Patroni would add a removed group to pg_dist_node again, so it stops between the drain and the removal.

- name: Refuse to stop Patroni in a group that the coordinator has not drained
  ansible.builtin.assert:
    that: __citus_node.coordinator in ansible_play_hosts
    fail_msg: "[CITUS_COORDINATOR_NOT_IN_PLAY] The coordinator {{ __citus_node.coordinator }} must drain {{ inventory_hostname }} first. Rerun without --limit."
    quiet: true
  when: __citus_node.is_group_leaving

- name: Pause Patroni in the drained groups
  cistern.core.citus_patroni: {operation: pause, node: "{{ __citus_server }}"}
  when: __citus_node.is_group_leaving

- name: Stop Patroni in the drained groups
  cistern.core.citus_patroni: {operation: detach, node: "{{ __citus_server }}"}
  when: __citus_node.is_group_leaving

- name: Remove the drained groups
  cistern.core.citus_node:
    cluster: "{{ lookup('cistern.core.spec', 'citus.final_topology') }}"
  register: __citus_joined
  when: __citus_node.is_coordinator and __citus_node.is_present
