---
# A node was confirmed as lost and is now empty. It needs the backup services, and must not join the cluster.

# No unit is started, because the repository rejects an empty node that has the name of the lost one.
- name: Install the backup services
  cistern.core.systemd_units:
    service: "{{ __citus_backup_units }}"
    units: []
  when: __citus_node.is_backed_up

- name: Fail because the cluster must be restored from a backup
  ansible.builtin.fail:
    msg: >-
      [CITUS_RESTORE_REQUIRED] The data of {{ __citus_validated.lost | join(', ') }} must now be restored. Without a backup, see
      docs/recovery/citus-recovery.md. Otherwise, return all nodes to the last restore point with:
      cistern.core.citus_restore -e cistern_target={{ citus_database }} -e citus_restore_to=latest
      -e cistern_confirm={{ __citus_validated.lost | join(',') }}
  run_once: true
