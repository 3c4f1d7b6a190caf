want: {files: [{path: /etc/postgresql/15/citus/pg_hba.conf, content: y, owner: postgres, group: postgres, mode: '0640'}]}
steps:
  - [FILE_WRITE, /etc/postgresql/15/citus/pg_hba.conf]
  - [CITUS_RELOAD_CONFIG, 15/citus]
