spec: {files: [{path: /etc/systemd/system/x.d/cistern.conf, content: u, owner: root, group: root, mode: '0644', needs_restart: true, absent: true}]}
steps:
  - [FILE_REMOVE, /etc/systemd/system/x.d/cistern.conf]
  - [UNIT_DAEMON_RELOAD]
  - [UNIT_RESTART, redis-server.service, /etc/systemd/system/x.d/cistern.conf]
