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
    template: template0
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"

- name: Create the Citus extension
  community.postgresql.postgresql_ext:
    name: citus
    login_db: "{{ citus_database }}"
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"
