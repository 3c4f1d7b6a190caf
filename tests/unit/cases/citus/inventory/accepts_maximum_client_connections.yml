common: {citus_max_client_connections: 10000}
hosts: {c: null, w: null}
