---
# A restore needs a restore point that has the current nodes, and a backup of each of them in the current repository.

- name: Back up each node
  cistern.core.citus_backup:
    unit: "{{ __citus_node.backup_unit }}"
    state: "{{ __citus_node.backup_state_dir }}"
    operation: differential
  when: __citus_node.is_present and __citus_node.is_primary

- name: Create a restore point
  cistern.core.citus_backup:
    unit: "{{ __citus_node.backup_unit }}"
    state: "{{ __citus_node.backup_state_dir }}"
    operation: point
  when: __citus_node.is_present and __citus_node.is_coordinator
