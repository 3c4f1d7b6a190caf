---
# The tasks of cistern.core.citus_switchover. The target may accept no SQL or have a full disk, so none of them needs it.

- name: Replace a primary with its standby
  any_errors_fatal: true
  block:
    - name: Validate the inventory
      ansible.builtin.import_tasks: ../validate.yml
      vars: {__cistern_operation: citus_switchover}
      tags: [always]

    - name: Handle unreachable hosts
      ansible.builtin.import_tasks: ../reach.yml
      vars: {__cistern_operation: citus_switchover}

    - name: Inspect the nodes that respond  # noqa: ignore-errors - the validation decides whether these nodes are enough
      ansible.builtin.import_tasks: ../inspect_node.yml
      vars: {__cistern_operation: citus_switchover}
      ignore_errors: true
      ignore_unreachable: true
      # Together with ignore_unreachable, this keyword would end the play without a message.
      any_errors_fatal: false
      tags: [always]

    - name: Validate the inventory against the observed state
      cistern.core.citus_check:
        machines: true
      vars: {__cistern_operation: citus_switchover}
      register: __citus_validated
      run_once: true
      check_mode: false
      tags: [always]

    - name: Continue without the failing nodes
      ansible.builtin.meta: end_host
      when: inventory_hostname in __citus_validated.failing
      tags: [always]

    - name: Prevent concurrent Cistern runs
      ansible.builtin.import_tasks: ../lock.yml

    - name: Promote a standby in place of the primary
      cistern.core.citus_patroni:
        operation: "{{ 'failover' if cistern_target in __citus_validated.failing else 'switchover' }}"
        node: "{{ __citus_server }}"
        primary: "{{ cistern_target }}"
        candidate: "{{ citus_switchover_to | default('') }}"
      when: inventory_hostname == __citus_validated.switchover_host
      tags: [citus, citus_switchover]

    - name: Inspect the nodes again  # noqa: ignore-errors - the former primary may be unable to start again
      ansible.builtin.import_tasks: ../inspect_node.yml
      ignore_errors: "{{ inventory_hostname == cistern_target }}"
      ignore_unreachable: "{{ inventory_hostname == cistern_target }}"
      any_errors_fatal: false
      tags: [always]

    - name: Check the health of the cluster
      ansible.builtin.import_tasks: ../verify.yml
      vars:
        __citus_verifies: "{{ __citus_node.is_coordinator and __citus_node.is_present and not ansible_check_mode }}"
