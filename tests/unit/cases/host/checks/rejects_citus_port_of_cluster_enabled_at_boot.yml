citus:
  a:
    says: {citus_address: 10.0.0.1, postgresql_version: '15'}
    found: {clusters: [{}, {name: 15/old, start: manual}, {name: 15/else, port: 5433}]}
errors:
  - [HOST_POSTGRESQL_PORT_CONFLICT, citus_port, 5432, a, 15/main, /var/lib/postgresql/15/main, pg_conftool 15 main set port N,
     pg_ctlcluster 15 main restart, pg_dropcluster --stop 15 main]
