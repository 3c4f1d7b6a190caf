want: {settings: {work_mem: 8MB}, conf: {content: y}}
steps:
  - [FILE_WRITE, /etc/postgresql/15/citus/conf.d/50-cistern.conf]
  - [CITUS_RELOAD_CONFIG, 15/citus]
