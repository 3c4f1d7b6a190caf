---
# The tasks of cistern.core.citus_rebuild.

- name: Rebuild a standby
  any_errors_fatal: true
  block:
    - name: Validate the inventory
      ansible.builtin.import_tasks: ../validate.yml
      vars: {__cistern_operation: citus_rebuild}
      tags: [always]

    - name: Inspect the nodes
      ansible.builtin.import_tasks: ../inspect.yml
      vars: {__cistern_operation: citus_rebuild}
      tags: [always]

    - name: Prevent concurrent Cistern runs
      ansible.builtin.import_tasks: ../lock.yml

    - name: Replace the standby's data with a copy of the primary's
      cistern.core.citus_patroni: {operation: rebuild, node: "{{ __citus_server }}"}
      when: inventory_hostname == cistern_target
      tags: [citus, citus_rebuild]

    - name: Check the health of the cluster
      ansible.builtin.import_tasks: recheck.yml
