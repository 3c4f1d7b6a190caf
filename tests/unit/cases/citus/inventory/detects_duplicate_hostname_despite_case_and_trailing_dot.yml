hosts:
  c: {machine: 10.0.0.1, says: {citus_address: DB.example.org}}
  w: {machine: 10.0.0.2, says: {citus_address: db.example.org.}}
errors:
  - [CITUS_ENDPOINT_DUPLICATE, citus_port, DB.example.org, 5432]
