---
# These tasks run on each primary without DDL propagation. On a new worker, they run before it joins the cluster.

- name: Create the roles that hold the users' privileges
  community.postgresql.postgresql_user:
    name: "{{ __citus_name }}"
    role_attr_flags: NOLOGIN
    login_db: "{{ citus_database }}"
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"
  loop: "{{ __citus_catalog.changes.access_roles }}"
  loop_control:
    loop_var: __citus_name

- name: Create the users and set their passwords  # noqa: no-log-password - the option has no_log, and the items are names
  community.postgresql.postgresql_user:
    name: "{{ __citus_name }}"
    password: "{{ __citus_password_hashes[__citus_name] }}"
    role_attr_flags: LOGIN,INHERIT,NOSUPERUSER,NOCREATEDB,NOCREATEROLE,NOREPLICATION,NOBYPASSRLS
    login_db: "{{ citus_database }}"
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"
  loop: "{{ __citus_catalog.changes.users }}"
  loop_control:
    loop_var: __citus_name

- name: Set the access level of the users
  community.postgresql.postgresql_membership:
    groups: ["{{ __citus_catalog.groups[__citus_name] }}"]
    target_roles: ["{{ __citus_name }}"]
    state: exact
    login_db: "{{ citus_database }}"
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"
  loop: "{{ __citus_catalog.changes.users }}"
  loop_control:
    loop_var: __citus_name

- name: Revoke the logins of the users that were deleted from citus_users
  community.postgresql.postgresql_query:
    query: "{{ __citus_catalog.revoke_statements }}"
    autocommit: true
    login_db: "{{ citus_database }}"
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"
  changed_when: true
  when: __citus_catalog.changes.revoked != []

# Citus removes a role from its metadata only in the database where the statement runs.
- name: Drop the users that are marked absent
  community.postgresql.postgresql_user:
    name: "{{ __citus_name }}"
    state: absent
    login_db: "{{ citus_database }}"
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"
  loop: "{{ __citus_catalog.changes.dropped }}"
  loop_control:
    loop_var: __citus_name

- name: Create the extensions
  community.postgresql.postgresql_query:
    query: "{{ __citus_catalog.extension_statements[__citus_name] }}"
    login_db: "{{ citus_database }}"
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"
  changed_when: true
  loop: "{{ __citus_catalog.changes.extensions }}"
  loop_control:
    loop_var: __citus_name
