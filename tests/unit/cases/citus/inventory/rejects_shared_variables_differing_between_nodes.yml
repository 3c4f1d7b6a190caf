hosts:
  c: {says: {citus_database: chat2, citus_tables: {users: {column: user_id}}}}
  w1: {says: {citus_max_client_connections: 50}}
  w2:
errors:
  - [VAR_DIFFERS_BETWEEN_HOSTS, citus_database, group_vars/citus, '[w1, w2]']
  - [VAR_DIFFERS_BETWEEN_HOSTS, citus_tables, group_vars/citus, '[w1, w2]']
  - [VAR_DIFFERS_BETWEEN_HOSTS, citus_max_client_connections, group_vars/citus, '[w1]']
