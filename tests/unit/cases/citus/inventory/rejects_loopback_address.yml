hosts:
  c: {machine: 10.0.0.1, says: {citus_address: 127.0.1.1}}
  w1: {machine: localhost}
  w2: {machine: 10.0.0.3, says: {citus_address: '::1'}}
errors:
  - [CITUS_ADDRESS_IS_LOOPBACK, citus_address, 127.0.1.1, '[c]']
  - [CITUS_ADDRESS_IS_LOOPBACK, citus_address, localhost, '[w1]']
  - [CITUS_ADDRESS_IS_LOOPBACK, citus_address, '::1', '[w2]']
