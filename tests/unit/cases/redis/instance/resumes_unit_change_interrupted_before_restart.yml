state: {files: {/etc/systemd/system/x.d/cistern.conf: {mtime: 300}}, unit: {needs_daemon_reload: true}}
steps:
  - [UNIT_DAEMON_RELOAD]
  - [UNIT_RESTART, redis-server.service, /etc/systemd/system/x.d/cistern.conf]
