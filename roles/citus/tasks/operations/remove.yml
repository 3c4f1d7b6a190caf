---
# The tasks of cistern.core.citus_remove. Removes a worker or the whole cluster.

- name: Remove nodes
  any_errors_fatal: true
  block:
    - name: Validate the inventory
      ansible.builtin.import_tasks: ../validate.yml
      vars: {__cistern_operation: citus_remove}
      tags: [always]

    - name: Inspect the nodes
      ansible.builtin.import_tasks: ../inspect.yml
      vars: {__cistern_operation: citus_remove}
      tags: [always]

    - name: Prevent concurrent Cistern runs
      ansible.builtin.import_tasks: ../lock.yml

    - name: Drain the worker and remove it
      ansible.builtin.import_tasks: ../topology.yml
      tags: [citus, citus_remove]

    - name: Update the backup services and timers
      cistern.core.systemd_units:
        service: "{{ __citus_backup_units }}"
      when: __citus_changes.needs_backup_units
      tags: [citus, citus_remove]

    - name: Remove PgBouncer from the removed nodes
      cistern.core.systemd_units:
        service: "{{ __citus_pgbouncer }}"
      when:
        - not __citus_node.is_present
        - __citus_changes.needs_pgbouncer
      tags: [citus, citus_remove]

    - name: Delete the data of the removed nodes
      # As root, pg_dropcluster would delete the targets of links that postgres has planted. As postgres, it empties a data
      # directory whose parent belongs to root, but cannot remove it.
      ansible.builtin.command:
        argv:
          - sh
          - -ec
          - >-
            drop() { runuser -u postgres -- pg_dropcluster "$1" "$2"; };
            drop "$@" || { rmdir "$3"; drop "$@"; };
            systemctl daemon-reload
          - sh
          - "{{ postgresql_version }}"
          - "{{ citus_instance }}"
          - "{{ citus_data_dir }}"
        chdir: /
        removes: "{{ citus_data_dir }}"
      when: >-
        not __citus_node.is_present and citus_remove_data | default(false) | bool and __citus_node.coordinator in ansible_play_hosts
      tags: [citus, citus_remove]

    - name: Back up the remaining nodes
      ansible.builtin.include_tasks: {file: ../cover.yml, apply: {tags: [citus, citus_remove]}}
      when: __citus_validated.needs_backup
      tags: [citus, citus_remove]

    - name: Check the health of the cluster
      ansible.builtin.import_tasks: ../verify.yml
      vars:
        __citus_verifies: "{{ __citus_node.is_coordinator and __citus_node.is_present and not ansible_check_mode }}"
