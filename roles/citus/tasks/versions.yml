---
# all of it by its schema: the application can put functions and operators into its database that fit better, and run as the superuser
- name: Versions | Query every node over the connections of Citus
  community.postgresql.postgresql_query:
    query: >-
      SELECT nodename, success, result FROM pg_catalog.run_command_on_all_nodes($$
        SELECT pg_catalog.json_build_object('server', pg_catalog.current_setting('server_version'),
          'library', pg_catalog.split_part(pg_catalog.citus_version(), ' on ', 1),
          'extensions', (SELECT pg_catalog.json_object_agg(extname, extversion ORDER BY extname) FROM pg_catalog.pg_extension
            WHERE pg_catalog.starts_with(extname::text, 'citus')))
      $$) JOIN pg_catalog.pg_dist_node USING (nodeid)
    login_db: "{{ citus_database }}"
    login_unix_socket: "{{ __citus_login.login_unix_socket }}"
    login_port: "{{ __citus_login.login_port }}"
  become: true
  become_user: postgres
  register: __citus_versions
  changed_when: false
  when: __citus_is_coordinator

- name: Versions | Compare the nodes
  ansible.builtin.assert:
    that: __citus_versions.query_result | map(attribute='result') | unique | length == 1
    fail_msg: >-
      [CITUS_NODE_VERSION_MISMATCH] The nodes differ: {{ __citus_versions.query_result | map(attribute='nodename')
      | zip(__citus_versions.query_result | map(attribute='result')) | map('join', ' ') | join('; ') }}. Run the upgrade again.
    success_msg: "[CITUS_NODE_VERSIONS] All nodes have {{ __citus_versions.query_result[0].result }}"
  when: __citus_is_coordinator
