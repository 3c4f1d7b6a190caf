hosts:
  c: {says: {citus_port: 1, citus_move_seconds: 10, citus_certificate_days: 31}}
  w: {says: {citus_port: 65535, citus_move_seconds: 604800, citus_certificate_days: 3650}}
