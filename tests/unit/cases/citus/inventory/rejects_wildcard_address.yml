hosts:
  c: {machine: 10.0.0.1, says: {citus_address: 0.0.0.0}}
  w: {machine: 10.0.0.2, says: {citus_address: '::'}}
errors:
  - [CITUS_ADDRESS_IS_LOOPBACK, citus_address, 0.0.0.0, '[c]']
  - [CITUS_ADDRESS_IS_LOOPBACK, citus_address, ':', '[w]']
