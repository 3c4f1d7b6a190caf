want: {files: [{path: /etc/postgresql/15/citus/pg_hba.conf, content: x, owner: postgres, group: postgres, mode: '0640', absent: true}]}
steps:
  - [FILE_REMOVE, /etc/postgresql/15/citus/pg_hba.conf]
  - [CITUS_RELOAD_CONFIG, 15/citus]
