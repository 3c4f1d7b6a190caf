want: {settings: {max_connections: 200}, conf: {content: y}, phase: restart}
have: {running: null, versions: {}, unit: {active: failed}}
steps:
  - [FILE_WRITE, /etc/postgresql/15/citus/conf.d/50-cistern.conf]
  - [UNIT_START, 15/citus]
