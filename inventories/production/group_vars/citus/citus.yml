---
# PostgreSQL 17 from apt.postgresql.org and Citus from repos.citusdata.com. A new cluster gets the newest Citus series, and keeps it.
# Only cistern.core.citus_upgrade changes the versions.
postgresql_version: "17"
# Patroni promotes the synchronous standby of a group whose primary fails.
citus_ha: true
citus_pgbouncer: true
citus_database: chat
citus_user: chat_app
citus_password: "{{ vault_citus_password }}"
citus_client_networks: [198.51.100.0/24]
citus_tables:
  countries: {type: reference}
  users: {column: user_id, shard_count: 32}
  unread_counters: {column: user_id, colocate_with: users}
  conversations: {column: conversation_id, colocate_with: conversation, shard_count: 32}
  conversation_members: {column: conversation_id, colocate_with: conversation}
  messages: {column: conversation_id, colocate_with: conversation}
citus_config:
  log_min_duration_statement: 500ms
