# One cluster is stopped and does not start at boot. The other uses a different port.
citus:
  a:
    says: {citus_address: 10.0.0.1, postgresql_version: '15'}
    found: {clusters: [{name: 15/old, start: manual}, {name: 15/else, port: 5433}]}
