---
# Entry point of playbooks/citus_restore.yml. The nodes pass through each phase together, and serve clients until all of them
# have fetched the restore point.

- name: Restore the cluster
  any_errors_fatal: true
  block:
    - name: Validate the inventory
      ansible.builtin.import_tasks: validate.yml
      vars: {__cistern_operation: citus_restore}
      tags: [always]

    - name: Check the target and the prerequisites of the restore
      ansible.builtin.assert:
        that: __citus_restore_errors == []
        fail_msg: "{{ __citus_restore_errors | join('\n') }}. No host was touched."
        quiet: true
      run_once: true
      tags: [always]

    - name: Skip nodes that are marked absent
      ansible.builtin.meta: end_role
      when: not __citus_node.is_present
      tags: [always]

    - name: Inspect the repository and any interrupted restore
      cistern.core.citus_restore:
        phase: observe
        restore: "{{ __citus_restore }}"
      register: __citus_restore_observed
      check_mode: false
      tags: [citus, citus_restore]

    - name: List the restore points
      ansible.builtin.debug:
        msg: "{{ __citus_restore_status.points }}"
      run_once: true
      when: citus_restore_to | default('', true) == ''
      tags: [citus, citus_restore]

    - name: End the role if no restore point is selected
      ansible.builtin.meta: end_role
      when: citus_restore_to | default('', true) == ''
      tags: [citus, citus_restore]

    - name: Lock the cluster
      ansible.builtin.import_tasks: lock.yml

    - name: Validate the restore plan
      ansible.builtin.assert:
        that: __citus_restore_status.errors == []
        fail_msg: "{{ __citus_restore_status.errors | join('\n') }}\nNothing was changed."
        quiet: true
      run_once: true
      tags: [citus, citus_restore]

    - name: Query which PostgreSQL role the application logs in as, unless PostgreSQL is down
      cistern.core.citus_password:
        phase: observe
        database: postgres
        port: "{{ citus_port }}"
        roles: "{{ __citus_check.roles }}"
        password: "{{ citus_password }}"
      register: __citus_role_before
      when: __citus_restore_status.has_previous_data
      # The server may be down, which is a common reason for a restore.
      failed_when: false
      tags: [citus, citus_restore]

    - name: Restore the backup into a staging directory and verify it
      cistern.core.citus_restore: {phase: fetch, restore: "{{ __citus_restore }}"}
      register: __citus_restore_fetched
      tags: [citus, citus_restore]

    - name: Stop the nodes and block clients
      cistern.core.citus_restore: {phase: close, restore: "{{ __citus_restore }}"}
      register: __citus_restore_closed
      when: __citus_restore_status.problems == []
      tags: [citus, citus_restore]

    - name: Start the nodes with the restored data
      cistern.core.citus_restore: {phase: replace, restore: "{{ __citus_restore }}"}
      register: __citus_restore_replaced
      when: __citus_restore_status.problems == []
      tags: [citus, citus_restore]

    - name: Verify the cluster on the coordinator
      cistern.core.citus_restore: {phase: verify, restore: "{{ __citus_restore }}"}
      register: __citus_restore_proven
      when: __citus_node.is_coordinator and __citus_restore_status.problems == []
      tags: [citus, citus_restore]

    - name: Allow client connections again, or roll back a failed restore
      cistern.core.citus_restore: {phase: finish, restore: "{{ __citus_restore }}", problems: "{{ __citus_restore_status.problems }}"}
      environment: "{{ __citus_local_session }}"
      tags: [citus, citus_restore]

    - name: Fail if the restore was rolled back
      ansible.builtin.assert:
        that: __citus_restore_status.problems == []
        fail_msg: "[RESTORE_ROLLED_BACK] The restore failed and was rolled back: {{ __citus_restore_status.problems | join('; ') }}."
        quiet: true
      run_once: true
      tags: [citus, citus_restore]

    - name: Apply the inventory to the restored cluster
      ansible.builtin.include_role:
        name: citus
        rolespec_validate: false
        apply:
          tags: [citus, citus_restore]
      # All roles share this variable, so it has no role prefix.
      vars: {__cistern_operation: citus_restore}  # noqa: var-naming[no-role-prefix]
      when: not ansible_check_mode
      tags: [citus, citus_restore]
