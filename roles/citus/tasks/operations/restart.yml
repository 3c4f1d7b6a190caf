---
# The tasks of cistern.core.citus_restart.

- name: Restart the cluster
  any_errors_fatal: true
  block:
    - name: Validate the inventory
      ansible.builtin.import_tasks: ../validate.yml
      vars: {__cistern_operation: citus_restart}
      tags: [always]

    - name: Inspect the nodes
      ansible.builtin.import_tasks: ../inspect.yml
      vars: {__cistern_operation: citus_restart}
      tags: [always]

    - name: Prevent concurrent Cistern runs
      ansible.builtin.import_tasks: ../lock.yml

    - name: Restart one node at a time, standbys first and the coordinator last
      ansible.builtin.include_tasks:
        file: ../restart_node.yml
        apply:
          tags: [citus, citus_restart]
      vars: {__citus_forces_restart: true}
      loop: "{{ lookup('cistern.core.spec', 'citus.restart_targets') }}"
      loop_control:
        loop_var: __citus_batch
      tags: [citus, citus_restart]

    - name: Check the health of the cluster
      ansible.builtin.import_tasks: recheck.yml
