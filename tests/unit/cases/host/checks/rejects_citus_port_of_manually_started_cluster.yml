citus:
  a:
    says: {citus_address: 10.0.0.1, postgresql_version: '15'}
    found:
      clusters: [{name: 15/old, start: manual}]
      listeners: [{port: 5432, address: 127.0.0.1, process: {unit: postgresql@15-old.service}}]
errors:
  - [HOST_POSTGRESQL_PORT_CONFLICT, citus_port, 5432, a, 15/old, /var/lib/postgresql/15/main, pg_conftool 15 old set port N,
     pg_ctlcluster 15 old restart, pg_dropcluster --stop 15 old]
