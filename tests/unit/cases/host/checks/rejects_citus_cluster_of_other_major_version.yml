citus:
  a: {says: {citus_address: 10.0.0.1, postgresql_version: '16'}, found: {clusters: [{name: 15/citus, directory: /srv}]}}
errors:
  - [HOST_POSTGRESQL_VERSION_MISMATCH, postgresql_version, 5432, a, 15/citus, /srv, 16, 15, citus_cluster, citus_port]
