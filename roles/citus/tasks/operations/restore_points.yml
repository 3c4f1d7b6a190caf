---
- name: Handle unreachable hosts
  ansible.builtin.import_tasks: ../reach.yml
  vars: {__cistern_operation: citus_restore}

- name: Install the restore tools in a cluster without backups
  ansible.builtin.include_tasks: {file: ../restore_tools.yml, apply: {tags: [citus, citus_restore]}}
  when: not __citus_node.is_backed_up
  tags: [citus, citus_restore]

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

- name: Restore the nodes to the selected restore point
  ansible.builtin.include_tasks: restore_nodes.yml
  when: citus_restore_to | default('', true) != ''
  tags: [always]
