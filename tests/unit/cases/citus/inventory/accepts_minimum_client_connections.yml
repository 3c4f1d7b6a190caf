common: {citus_max_client_connections: 1}
hosts: {c: null, w: null}
