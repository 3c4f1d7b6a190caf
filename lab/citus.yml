# The Citus nodes of the lab and the scenarios, whose group_vars link to this file.
citus_database: chat
citus_user: chat_app
postgresql_version: "15"
# Only Debian 12 ships PostgreSQL 15.
postgresql_package_source: "{{ 'distribution' if lookup('env', 'LAB_SUITE') in ['', 'bookworm'] else 'pgdg' }}"
