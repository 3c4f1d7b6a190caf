---
- name: Create the monitoring roles
  community.postgresql.postgresql_user:
    name: "{{ __citus_observer }}"
    role_attr_flags: LOGIN,NOSUPERUSER,NOCREATEDB,NOCREATEROLE
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"
  loop: "{{ __citus_changes.observers }}"
  loop_control:
    loop_var: __citus_observer

- name: Grant pg_monitor to the monitoring roles
  community.postgresql.postgresql_membership:
    groups: [pg_monitor]
    target_roles: "{{ __citus_changes.observers }}"
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"
  when: __citus_changes.observers != []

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

# Background workers such as pg_cron's run as the superuser. The database's owner could otherwise put its own schema before
# pg_catalog, and replace the operators in their queries.
- name: Keep the default search_path for the superuser
  community.postgresql.postgresql_query:
    query: ALTER ROLE postgres IN DATABASE "{{ citus_database }}" SET search_path = "$user", public
    login_db: postgres
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"
  changed_when: true
  when: __citus_changes.needs_search_path

- name: Create the Citus extension
  community.postgresql.postgresql_ext:
    name: citus
    login_db: "{{ citus_database }}"
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"
