---
- name: Read the logins of a server that was stopped during the inspection
  ansible.builtin.include_tasks: {file: inspect_node.yml, apply: {tags: [citus, citus_configure]}}
  when:
    - __citus_observed.node.metadata | default({}) is none
    - __cistern_operation | default('') == '' and not ansible_check_mode
  tags: [citus, citus_configure]

- name: Keep the passwords that the started server accepts
  ansible.builtin.fail:
    msg: "{{ __citus_lockouts | join(' ') }}"
  vars: {__citus_lockouts: "{{ lookup('cistern.core.spec', 'citus.lockouts') }}"}
  when: __citus_lockouts != []
  tags: [citus, citus_configure]

- name: Create the database, its roles and the Citus extension
  ansible.builtin.import_tasks: database.yml
  tags: [citus, citus_configure]

- name: Prepare for a restore if a node has lost its data
  ansible.builtin.include_tasks:
    file: await_restore.yml
    apply:
      tags: [always]
  when: __citus_validated.lost != []
  tags: [always]

- name: Add and remove nodes
  ansible.builtin.import_tasks: topology.yml
  tags: [citus, citus_topology]

- name: Distribute the tables
  cistern.core.citus_table:
    database: "{{ citus_database }}"
    port: "{{ citus_port }}"
    tables: "{{ lookup('cistern.core.spec', 'citus.tables') }}"
  when:
    - citus_tables | length > 0
    - __citus_node.is_coordinator
    # Restored tables may predate citus_tables. The next provisioning run reports the conflict.
    - __cistern_operation | default('') != 'citus_restore' or __citus_observed.tables.refused | default([]) == []
  tags: [citus, citus_tables]

# After the topology and the tables, because Citus does not copy the privileges of all objects to a worker.
- name: Grant access to the application's tables and extensions
  community.postgresql.postgresql_query:
    query: "{{ __citus_catalog.grant_statements }}"
    login_db: "{{ citus_database }}"
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"
  become_user: postgres  # noqa: partial-become[task] - the play sets become
  vars: {ansible_pipelining: true}
  environment: "{{ __citus_local_session }}"
  register: __citus_granted
  changed_when: __citus_granted is not failed and __citus_granted.query_all_results[-2][0].missing > 0
  when:
    - not ansible_check_mode
    - __citus_catalog.needs_grants
  tags: [citus, citus_configure]

- name: Start Patroni
  ansible.builtin.include_tasks:
    file: patroni.yml
    apply:
      tags: [citus, citus_configure]
  when: __citus_node.is_present and __citus_check.ha
  tags: [citus, citus_configure]

- name: Configure PgBouncer
  ansible.builtin.include_tasks:
    file: pgbouncer.yml
    apply:
      tags: [citus, citus_configure]
  when: __citus_changes.needs_pgbouncer
  tags: [citus, citus_configure]
