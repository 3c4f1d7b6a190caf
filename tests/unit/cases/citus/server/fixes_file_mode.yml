have: {files: {/etc/postgresql/15/citus/pg_hba.conf: {mode: '0644'}}}
steps:
  - [FILE_WRITE, /etc/postgresql/15/citus/pg_hba.conf]
  - [CITUS_RELOAD_CONFIG, 15/citus]
