---
# The verb of playbooks/citus_rotate.yml, its first part: on each node the role that is not in use gets the new password.

- name: Rotate | Require the database, which confirms whose password changes
  ansible.builtin.assert:
    that: citus_rotate | default('') == citus_database
    fail_msg: "[CITUS_TARGET_REQUIRED] citus_rotate: write the database of the cluster, {{ citus_database }}. No host was touched."
    quiet: true
  run_once: true
  tags: [always]

- name: Check the inventory, then the machines
  ansible.builtin.import_tasks: observe.yml
  vars:
    __citus_rotating: true
  tags: [always]

- name: Rotate | Refuse what cannot be changed now
  ansible.builtin.assert:
    that: __citus_rotation_error == ''
    fail_msg: "{{ __citus_rotation_error }}. Nothing was changed."
    quiet: true
  run_once: true
  tags: [always]

- name: Lock the cluster
  ansible.builtin.import_tasks: lock.yml

# both roles are let in where one is, which a node that was configured long ago may not know yet
- name: Give the nodes certificates of their CA
  ansible.builtin.import_tasks: certificates.yml
  tags: [citus, citus_rotate]

- name: Configure the server and prove that it runs so
  ansible.builtin.import_tasks: configure.yml
  tags: [citus, citus_rotate]

- name: Rotate | Give the role that is not in use the new password
  cistern.core.citus_password:
    phase: beside
    database: postgres
    port: "{{ citus_port }}"
    roles: "{{ __citus_roles }}"
    role: "{{ __citus_application.next }}"
    password: "{{ citus_password }}"
  environment: "{{ __citus_silently }}"
  register: __citus_rotated
  when: __citus_state == 'present'
  tags: [citus, citus_rotate]

- name: Rotate | Refuse to go on to the applications where the nodes were left out
  ansible.builtin.assert:
    that: __citus_rotated is defined
    fail_msg: >-
      [CITUS_ROTATION_TAGS_PARTIAL]
      --tags: leaves out the nodes, which have to take the new password before the applications get it; leave it out. No password was changed.
    quiet: true
  run_once: true
  tags: [always]
