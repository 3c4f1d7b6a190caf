hosts:
  c: {machine: 10.0.0.1}
  w1: {machine: 10.0.0.2, says: {citus_address: 10.0.0.1}}
  w2: {machine: 10.0.0.3, says: {citus_port: '5432'}}
errors:
  - [CITUS_ENDPOINT_DUPLICATE, citus_port, 10.0.0.1, 5432, '[c, w1]']
