common: {citus_clients: []}
hosts: {c: {says: {citus_clients: [192.0.2.0/24]}}, w: }
