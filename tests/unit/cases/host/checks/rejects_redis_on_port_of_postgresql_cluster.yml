redis:
  a:
    says: {redis_port: 5432}
    found:
      clusters: [{}]
      listeners: [{port: 5432, address: 127.0.0.1, process: {unit: postgresql@15-main.service}}]
errors:
  - [HOST_POSTGRESQL_PORT_CONFLICT, redis_port, 5432, a, 15/main, /var/lib/postgresql/15/main, pg_conftool 15 main set port N,
     pg_ctlcluster 15 main restart, pg_dropcluster --stop 15 main]
