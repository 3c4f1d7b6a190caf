have: {files: {/etc/systemd/system/a.service: {text: another}}}
steps:
  - [FILE_WRITE, /etc/systemd/system/a.service]
  - UNIT_DAEMON_RELOAD
  - [UNIT_RESTART, a.service]
