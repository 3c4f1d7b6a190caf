---
# The tasks of cistern.core.citus_switchover.

- name: Replace a primary with its standby
  any_errors_fatal: true
  block:
    - name: Validate the inventory
      ansible.builtin.import_tasks: ../validate.yml
      vars: {__cistern_operation: citus_switchover}
      tags: [always]

    - name: Inspect the nodes
      ansible.builtin.import_tasks: ../inspect.yml
      vars: {__cistern_operation: citus_switchover}
      tags: [always]

    - name: Prevent concurrent Cistern runs
      ansible.builtin.import_tasks: ../lock.yml

    - name: Promote a standby in place of the primary
      cistern.core.citus_patroni:
        operation: switchover
        node: "{{ __citus_server }}"
        candidate: "{{ citus_switchover_to | default('') }}"
      when: inventory_hostname == cistern_target and __citus_validated.successor == ''
      tags: [citus, citus_switchover]

    - name: Promote a standby in place of a primary that is lost
      cistern.core.citus_patroni:
        operation: failover
        node: "{{ __citus_server }}"
        lost: "{{ cistern_target }}"
      when: inventory_hostname == __citus_validated.successor
      tags: [citus, citus_switchover]

    - name: Check the health of the cluster
      ansible.builtin.import_tasks: recheck.yml
