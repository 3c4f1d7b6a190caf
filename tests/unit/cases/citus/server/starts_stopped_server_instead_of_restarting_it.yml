want: {phase: restart, files: [{path: /etc/postgresql/15/citus/pg_hba.conf, content: x, owner: postgres, group: postgres, mode: '0640', absent: true}]}
have: {running: null, versions: {postgresql: ['15.19', '15.20']}, new_values: {max_connections: '200'}}
steps:
  - [FILE_REMOVE, /etc/postgresql/15/citus/pg_hba.conf]
  - [UNIT_START, 15/citus]
