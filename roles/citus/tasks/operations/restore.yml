---
# The tasks of cistern.core.citus_restore.

- name: Restore the cluster
  any_errors_fatal: true
  block:
    - name: Validate the inventory
      ansible.builtin.import_tasks: ../validate.yml
      vars: {__cistern_operation: citus_restore}
      tags: [always]

    - name: Check cistern_target and the prerequisites of the restore
      ansible.builtin.assert:
        that: __citus_restore_errors == []
        fail_msg: "{{ __citus_restore_errors | join('\n') }}. No host was touched."
        quiet: true
      run_once: true
      tags: [always]

    - name: Continue on the nodes that are not marked absent
      ansible.builtin.include_tasks: restore_points.yml
      when: __citus_node.is_present
      tags: [always]
