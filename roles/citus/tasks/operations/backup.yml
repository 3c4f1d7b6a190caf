---
# The tasks of cistern.core.citus_backup. Starts the same services as the timers.

- name: Back up the cluster
  any_errors_fatal: true
  block:
    - name: Validate the inventory
      ansible.builtin.import_tasks: ../validate.yml
      vars: {__cistern_operation: citus_backup}
      tags: [always]

    - name: Validate cistern_target and the name of the restore point
      ansible.builtin.assert:
        that: __citus_backup_error == ''
        fail_msg: "{{ __citus_backup_error }}. No host was touched."
        quiet: true
      run_once: true
      tags: [always]

    - name: Handle unreachable hosts
      ansible.builtin.import_tasks: ../reach.yml
      vars: {__cistern_operation: citus_backup}

    - name: Prevent concurrent Cistern runs
      ansible.builtin.import_tasks: ../lock.yml

    - name: Find the primaries
      ansible.builtin.include_tasks:
        file: ../inspect_node.yml
        apply:
          tags: [always]
      when: __citus_check.ha
      tags: [always]

    - name: Check that the primaries are reachable
      ansible.builtin.assert:
        that: __citus_primaries_error == ''
        fail_msg: "{{ __citus_primaries_error }}"
        quiet: true
      vars: {__citus_primaries_error: "{{ lookup('cistern.core.spec', 'citus.primaries_error') }}"}
      run_once: true
      tags: [always]

    - name: Back up each node
      cistern.core.citus_backup:
        unit: "{{ __citus_node.backup_unit }}"
        state: "{{ __citus_node.backup_state_dir }}"
        operation: "{{ 'full' if citus_backup_full | default(false) | bool else 'differential' }}"
      when: __citus_node.is_present and __citus_node.is_primary
      tags: [citus, citus_backup]

    - name: Create a restore point
      cistern.core.citus_backup:
        unit: "{{ __citus_node.backup_unit }}"
        state: "{{ __citus_node.backup_state_dir }}"
        operation: point
        name: "{{ citus_backup_restore_point | default('') }}"
        confirm: "{{ cistern_confirm | default([]) }}"
      when: __citus_node.is_coordinator
      tags: [citus, citus_backup]
