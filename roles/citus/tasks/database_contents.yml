---
- name: Create the roles of the exporter and PgBouncer
  community.postgresql.postgresql_user:
    name: "{{ __citus_observer }}"
    role_attr_flags: LOGIN,NOSUPERUSER,NOCREATEDB,NOCREATEROLE
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"
  loop: "{{ __citus_changes.observers }}"
  loop_control:
    loop_var: __citus_observer

- name: Grant pg_monitor to the exporter
  community.postgresql.postgresql_membership:
    groups: [pg_monitor]
    target_roles: [cistern-exporter]
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"
  when: "'cistern-exporter' in __citus_changes.observers"

- name: Create the database
  community.postgresql.postgresql_db:
    name: "{{ citus_database }}"
    owner: "{{ citus_user }}"
    encoding: UTF8
    lc_collate: "{{ citus_locale }}"
    lc_ctype: "{{ citus_locale }}"
    template: template0
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"

# The settings apply to the sessions that Citus, Patroni, pgBackRest, pg_cron, PgBouncer and the exporter open.
- name: Store the settings of maintenance sessions, and remove undeclared attributes and memberships
  community.postgresql.postgresql_query:
    query: "{{ lookup('cistern.core.spec', 'citus.access_repair') }}"
    login_db: "{{ citus_database }}"
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"
  changed_when: true

- name: Create the Citus extension
  community.postgresql.postgresql_ext:
    name: citus
    login_db: "{{ citus_database }}"
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"
