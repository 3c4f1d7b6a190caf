have: {files: {/etc/systemd/system/a.service: {mtime: 300}}, units: {a.service: {reload: true}}}
steps:
  - UNIT_DAEMON_RELOAD
  - [UNIT_RESTART, a.service]
