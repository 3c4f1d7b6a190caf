---
- name: Restart PostgreSQL with the old packages
  cistern.core.citus_server: {phase: restart, node: "{{ __citus_server }}"}
  when: inventory_hostname == __citus_batch
