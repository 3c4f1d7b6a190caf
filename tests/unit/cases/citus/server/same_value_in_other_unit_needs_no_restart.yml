# 8192kB equals the running value, so only the file changes.
want: {settings: {shared_buffers: 8192kB}, conf: {content: y}, phase: restart}
have: {new_values: {shared_buffers: '1024'}}
steps:
  - [FILE_WRITE, /etc/postgresql/15/citus/conf.d/50-cistern.conf]
  - [CITUS_RELOAD_CONFIG, 15/citus]
