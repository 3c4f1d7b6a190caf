---
citus_database: chat
citus_user: chat_app
# Replace this password: runs refuse it. Staging and production keep their passwords in a vault.
citus_password: development-password-only
citus_client_networks: [192.0.2.0/24]
