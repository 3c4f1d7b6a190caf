common: {citus_client_networks: []}
hosts: {c: null, w: null}
warnings:
  - [CITUS_CLIENTS_EMPTY, citus_client_networks]
