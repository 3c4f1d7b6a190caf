---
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
# Both statements are one transaction, so that no client can ever call the extension's administrative functions.
- name: Create the Citus extension and the service roles, store their settings, and remove undeclared privileges
  community.postgresql.postgresql_query:
    query:
      - CREATE EXTENSION IF NOT EXISTS citus
      - "{{ lookup('cistern.core.spec', 'citus.access_repair') }}"
    login_db: "{{ citus_database }}"
    login_unix_socket: "{{ __citus_node.socket_dir }}"
    login_port: "{{ citus_port }}"
  changed_when: true
