# The server reports the affected settings in pending_restart.
want: {settings: {max_connections: 200, shared_buffers: 16MB}, phase: restart}
have: {running: {settings: {max_connections: {pending_restart: true}, shared_buffers: {pending_restart: true}}}}
steps:
  - [UNIT_RESTART, [15/citus, max_connections, 100, 200, shared_buffers, 8MB, 16MB]]
