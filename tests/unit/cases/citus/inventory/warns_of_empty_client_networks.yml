common: {citus_clients: []}
hosts: {c: null, w: null}
warnings:
  - [CITUS_CLIENTS_EMPTY, citus_clients]
