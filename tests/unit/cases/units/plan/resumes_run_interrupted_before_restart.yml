have: {files: {/etc/systemd/system/a.service: {mtime: 300}}, units: {a.service: {needs_daemon_reload: true}}}
steps:
  - UNIT_DAEMON_RELOAD
  - [UNIT_RESTART, a.service]
