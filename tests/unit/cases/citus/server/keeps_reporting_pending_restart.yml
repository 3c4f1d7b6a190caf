want: {settings: {max_connections: 200}}
have: {running: {settings: {max_connections: {pending_restart: true}}}}
steps:
  - [CITUS_RESTART_PENDING, [15/citus, max_connections, 100, 200]]
