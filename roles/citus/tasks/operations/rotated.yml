---
# Second part of cistern.core.citus_rotate. Revokes the old password once its sessions have ended, or after citus_rotate_grace_seconds.

- name: Wait for clients to adopt the new password
  any_errors_fatal: true
  block:
    - name: Require that all applications have the new password
      ansible.builtin.assert:
        that: __citus_rotation_plan.stale_applications == []
        fail_msg: >-
          [CITUS_ROTATION_APP_NOT_UPDATED]
          {{ __citus_rotation_plan.stale_applications | join(', ') }}: may have the old password, so the nodes still accept it.
          Rerun when these hosts are reachable, or remove them from the group app.
        quiet: true
      run_once: true
      tags: [always]

    - name: Report how long the old password remains valid
      ansible.builtin.debug:
        msg: "[CITUS_ROTATION_GRACE_PERIOD] The old password is accepted for another {{ citus_rotate_grace_seconds }} s."
      run_once: true
      when: __citus_rotation_plan.is_timed
      tags: [citus, citus_rotate]

    - name: Wait for clients that use the old password
      cistern.core.citus_password:
        phase: wait
        database: postgres
        port: "{{ citus_port }}"
        roles: "{{ __citus_check.roles }}"
        role: "{{ __citus_rotation_plan.next_role }}"
        password: "{{ __citus_password }}"
        nodes: "{{ __citus_rotation_plan.common_names }}"
        grace_seconds: "{{ citus_rotate_grace_seconds | int if __citus_rotation_plan.is_timed else omit }}"
        restarted: "{{ __citus_rotation_plan.has_restarted_applications }}"
        target: "{{ __citus_check.database }}"
        confirm: "{{ __citus_rotation_plan.confirm }}"
      register: __citus_rotation
      when: __citus_node.is_present and __citus_node.is_primary
      tags: [citus, citus_rotate]

    - name: Report connections that still use the old password
      ansible.builtin.debug:
        msg: >-
          [CITUS_ROTATION_OLD_CONNECTIONS] These sessions stay open, and their clients need the new login to reconnect:
          {{ __citus_rotation.old_connections }}
      when: __citus_rotation.old_connections | default('') != ''
      tags: [citus, citus_rotate]

    - name: Name the applications that were not restarted
      ansible.builtin.debug:
        msg: >-
          [ROTATION_APP_NOT_RESTARTED] The old password is about to be revoked, and this run has not restarted every application.
          Unless you have done so, restart each client that has not read the new password. To automate that, set app_env_restart.
      run_once: true
      when: not __citus_rotation_plan.has_restarted_applications
      tags: [citus, citus_rotate]

# In check mode the new password was not set, so this would report changes to the old role.
- name: Revoke the old password
  any_errors_fatal: true
  when: not ansible_check_mode
  vars: {__cistern_operation: citus_rotate}
  block:
    - name: Inspect the nodes again, because a primary may have failed during the grace period
      ansible.builtin.import_tasks: ../inspect.yml
      tags: [always]

    - name: Remove the password of the previous roles
      cistern.core.citus_password:
        database: postgres
        port: "{{ citus_port }}"
        roles: "{{ __citus_check.roles }}"
        role: "{{ __citus_changes.role }}"
        password: "{{ __citus_password }}"
      environment: "{{ __citus_local_session }}"
      when: __citus_node.is_present and __citus_node.is_primary
      tags: [citus, citus_rotate]

    - name: Check the health of the cluster
      ansible.builtin.import_tasks: ../verify.yml
      vars:
        __citus_verifies: "{{ __citus_node.is_coordinator and __citus_node.is_present }}"
