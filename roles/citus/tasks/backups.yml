---
- name: Install the backup services and timers
  cistern.core.systemd_units:
    service: "{{ __citus_backup_units }}"
  when: __citus_changes.needs_backup_units
  tags: [citus, citus_backup]

# Shard moves write much WAL, which a new worker can archive only after its backup services have started.
- name: Rebalance the shards after the standbys have started
  cistern.core.citus_node:
    cluster: "{{ lookup('cistern.core.spec', 'citus.final_topology') }}"
  when:
    - __citus_check.ha and citus_auto_rebalance | bool and not ansible_check_mode
    - __citus_node.is_coordinator and __citus_node.is_present
  tags: [citus, citus_topology]

- name: Back up the cluster after a change of its nodes or its repository
  ansible.builtin.include_tasks: {file: cover.yml, apply: {tags: [citus, citus_backup]}}
  when: __citus_validated.needs_backup
  tags: [citus, citus_backup]
