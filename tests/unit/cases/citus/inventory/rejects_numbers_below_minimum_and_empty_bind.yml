hosts:
  c: {says: {citus_port: 0, citus_max_client_connections: 0, citus_shard_move_timeout: 1, citus_certificate_days: 30, citus_bind: []}}
errors:
  - [VAR_OUT_OF_RANGE, citus_port, 1, 65535, 0, '[c]']
  - [VAR_OUT_OF_RANGE, citus_max_client_connections, 1, 10000, 0, '[c]']
  - [VAR_OUT_OF_RANGE, citus_shard_move_timeout, 10, 604800, 1, '[c]']
  - [VAR_OUT_OF_RANGE, citus_certificate_days, 31, 3650, 30, '[c]']
  - [VAR_EMPTY, citus_bind, '[c]']
