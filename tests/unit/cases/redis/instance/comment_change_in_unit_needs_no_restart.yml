spec: {files: [{path: /etc/systemd/system/x.d/cistern.conf, content: "# new\nu", owner: root, group: root, mode: '0644', needs_restart: true}]}
steps:
  - [FILE_WRITE, /etc/systemd/system/x.d/cistern.conf]
  - [UNIT_DAEMON_RELOAD]
