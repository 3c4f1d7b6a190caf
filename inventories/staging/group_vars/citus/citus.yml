---
citus_database: chat
citus_user: chat_app
# As in production, smaller.
citus_password: "{{ vault_citus_password }}"
citus_client_networks: [192.0.2.0/24]
citus_tables:
  countries: {type: reference}
  users: {column: user_id}
  unread_counters: {column: user_id, colocate_with: users}
  conversations: {column: conversation_id, colocate_with: conversation}
  conversation_members: {column: conversation_id, colocate_with: conversation}
  messages: {column: conversation_id, colocate_with: conversation}
