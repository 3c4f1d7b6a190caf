---
# The standbys stop first, so that none of them is promoted.

- name: Stop the standbys
  cistern.core.citus_major_upgrade: {phase: stop_standby, upgrade: "{{ __citus_major_upgrade }}"}
  register: __citus_upgraded
  when: __citus_stage == 'begin'

- name: Stop the primaries, and start them without clients
  cistern.core.citus_major_upgrade: {phase: stop, upgrade: "{{ __citus_major_upgrade }}"}
  register: __citus_upgraded
  when: __citus_stage == 'begin'

- name: Stop the version that is being undone
  cistern.core.citus_major_upgrade: {phase: stop, upgrade: "{{ __citus_major_upgrade }}"}
  register: __citus_upgraded
  when: __citus_stage == 'undo'

- name: Complete the distributed transactions, and create a restore point
  cistern.core.citus_major_upgrade: {phase: settle, upgrade: "{{ __citus_major_upgrade }}"}
  register: __citus_upgraded
  when: __citus_stage == 'begin'

- name: Run pg_upgrade on the primaries
  cistern.core.citus_major_upgrade: {phase: upgrade, upgrade: "{{ __citus_major_upgrade }}"}
  register: __citus_upgraded
  when: __citus_stage == 'begin'

- name: Roll back a failed or interrupted upgrade
  ansible.builtin.include_tasks: {file: upgrade_rollback.yml, apply: {tags: [citus, citus_upgrade]}}
  when: (__citus_upgrade_problems != [] and __citus_stage != 'undo') or __citus_stage == 'roll_back'

- name: Start the new version without clients, and restore the Citus metadata
  cistern.core.citus_major_upgrade: {phase: start, upgrade: "{{ __citus_major_upgrade }}"}
  register: __citus_upgraded
  when: __citus_stage in ['begin', 'verify']

- name: Verify the nodes and their shards
  cistern.core.citus_major_upgrade: {phase: verify, upgrade: "{{ __citus_major_upgrade }}"}
  register: __citus_upgraded
  when: __citus_stage in ['begin', 'verify']

- name: Roll back after a failed verification, unless hard links prevent it
  ansible.builtin.include_tasks: {file: upgrade_rollback.yml, apply: {tags: [citus, citus_upgrade]}}
  when: __citus_upgrade_problems != [] and __citus_stage == 'begin' and not citus_upgrade_link | default(false) | bool

- name: Replace the old version, and admit clients
  cistern.core.citus_major_upgrade: {phase: activate, upgrade: "{{ __citus_major_upgrade }}"}
  register: __citus_upgraded

- name: Stop if a node could not start the new version
  ansible.builtin.assert:
    that: __citus_upgrade_problems == []
    fail_msg: "{{ __citus_upgrade_incomplete }}"
    quiet: true
  run_once: true

# With synchronous_mode_strict, no commit finishes before this.
- name: Copy the standbys, and resume WAL archiving
  cistern.core.citus_major_upgrade: {phase: follow_up, upgrade: "{{ __citus_major_upgrade }}"}
  register: __citus_upgraded

# Clients need them even if the previous task had a problem.
- name: Collect statistics
  cistern.core.citus_major_upgrade: {phase: analyze, upgrade: "{{ __citus_major_upgrade }}"}
  register: __citus_upgraded

- name: Stop if a node could not finish the upgrade
  ansible.builtin.assert:
    that: __citus_upgrade_problems == []
    fail_msg: "{{ __citus_upgrade_incomplete }}"
    quiet: true
  run_once: true

- name: Update the other services, and take a full backup
  ansible.builtin.include_role:
    name: citus
    rolespec_validate: false
    apply: {tags: [citus, citus_upgrade]}
  # All roles share this variable, so it has no role prefix.
  vars: {__cistern_operation: citus_upgrade}  # noqa: var-naming[no-role-prefix]

- name: Update the exporters
  ansible.builtin.include_role:
    name: monitoring
    rolespec_validate: false
    apply: {tags: [citus, citus_upgrade]}
  vars: {__cistern_operation: citus_upgrade}  # noqa: var-naming[no-role-prefix]
  when: __citus_node.is_monitored

- name: Remove the apt hold on the old packages
  cistern.core.apt:
    name: "{{ lookup('cistern.core.spec', 'citus.old_packages') }}"
    selection: install
  when: lookup('cistern.core.spec', 'citus.old_packages') != []

- name: Record that the upgrade is finished
  cistern.core.citus_major_upgrade: {phase: end, upgrade: "{{ __citus_major_upgrade }}"}
  register: __citus_upgraded

- name: Fail if a node could not record it
  ansible.builtin.assert:
    that: __citus_upgrade_problems == []
    fail_msg: "{{ __citus_upgrade_incomplete }}"
    quiet: true
  run_once: true
