common: {citus_client_networks: []}
hosts: {c: {says: {citus_client_networks: [192.0.2.0/24]}}, w: }
