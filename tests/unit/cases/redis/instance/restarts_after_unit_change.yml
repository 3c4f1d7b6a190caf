state: {files: {/etc/systemd/system/x.d/cistern.conf: {text: other}}}
steps:
  - [FILE_WRITE, /etc/systemd/system/x.d/cistern.conf]
  - [UNIT_DAEMON_RELOAD]
  - [UNIT_RESTART, redis-server.service, /etc/systemd/system/x.d/cistern.conf]
