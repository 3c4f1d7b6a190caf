---
# A major PostgreSQL upgrade. The nodes pass through each phase together. After a problem on any node, the phases do nothing.

- name: Keep the stage, which later inspections would change
  ansible.builtin.set_fact:
    __citus_stage: "{{ __citus_validated.major_upgrade }}"

- name: Install the new version next to the old one
  ansible.builtin.include_tasks: {file: ../install.yml, apply: {tags: [citus, citus_upgrade]}}
  when: __citus_stage in ['begin', 'undo']

- name: Rehearse the upgrade while the cluster serves clients
  cistern.core.citus_major_upgrade: {phase: rehearse, upgrade: "{{ __citus_major_upgrade }}"}
  register: __citus_upgraded
  when: __citus_stage in ['begin', 'undo']

- name: Report the problems that prevent the upgrade
  ansible.builtin.assert:
    that: __citus_upgrade_problems == []
    fail_msg: "[CITUS_UPGRADE_REFUSED] The cluster keeps running its version:\n- {{ __citus_upgrade_problems | join('\n- ') }}"
    quiet: true
  run_once: true

- name: Check that the new packages can update the extensions
  cistern.core.citus_update_paths:
    connection: "{{ {'database': citus_database, 'port': citus_port | int} }}"
    major: "{{ postgresql_version | string }}"
    query: "{{ lookup('cistern.core.spec', 'citus.replacement_query') }}"
  when: __citus_stage == 'begin'

- name: Report the remaining phases of a dry run or a rehearsal
  ansible.builtin.debug:
    msg: >-
      The upgrade would {{ {'begin': 'stop all nodes and run pg_upgrade', 'roll_back': 'be rolled back',
      'undo': 'be undone, which loses all later writes'}[__citus_stage] | default('be finished') }}.
  changed_when: ansible_check_mode
  when: not __citus_upgrades
  run_once: true

- name: Upgrade the nodes
  ansible.builtin.include_tasks: {file: upgrade_phases.yml, apply: {tags: [citus, citus_upgrade]}}
  when: __citus_upgrades
