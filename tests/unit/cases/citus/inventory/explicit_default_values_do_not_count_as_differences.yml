hosts: {c: {says: {citus_database: chat, citus_max_client_connections: '100'}}, w: {says: {citus_version: '13.4'}}}
