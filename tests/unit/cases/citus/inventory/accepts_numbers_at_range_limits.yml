hosts:
  c: {says: {citus_port: 1, citus_shard_move_timeout: 10, citus_certificate_days: 31}}
  w: {says: {citus_port: 65535, citus_shard_move_timeout: 604800, citus_certificate_days: 3650}}
