hosts:
  c: {says: {citus_port: 65536, citus_max_client_connections: 10001, citus_shard_move_timeout: 604801, citus_certificate_days: 3651}}
  w: {says: {citus_max_client_connections: 10001, citus_shard_move_timeout: 9}}
errors:
  - [VAR_OUT_OF_RANGE, citus_port, 1, 65535, 65536, '[c]']
  - [VAR_OUT_OF_RANGE, citus_max_client_connections, 1, 10000, 10001]
  - [VAR_OUT_OF_RANGE, citus_shard_move_timeout, 10, 604800, 604801, '[c]']
  - [VAR_OUT_OF_RANGE, citus_certificate_days, 31, 3650, 3651, '[c]']
  - [VAR_OUT_OF_RANGE, citus_shard_move_timeout, 10, 604800, 9, '[w]']
