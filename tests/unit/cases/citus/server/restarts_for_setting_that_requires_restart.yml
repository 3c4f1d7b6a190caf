want: {settings: {max_connections: 200}, conf: {content: y}, phase: restart}
have: {new_values: {max_connections: '200'}}
steps:
  - [FILE_WRITE, /etc/postgresql/15/citus/conf.d/50-cistern.conf]
  - [CITUS_RELOAD_CONFIG, 15/citus]
  - [UNIT_RESTART, [15/citus, max_connections, 100, 200]]
