# systemd applies the restart policy without a restart of the server.
spec:
  files:
    - {path: /etc/systemd/system/x.d/cistern-restart.conf, content: new, owner: root, group: root, mode: '0644', needs_daemon_reload: true}
state:
  files:
    /etc/systemd/system/x.d/cistern-restart.conf: {kind: file, mtime: 300, text: old, owner: root, group: root, mode: '0644'}
steps:
  - [FILE_WRITE, /etc/systemd/system/x.d/cistern-restart.conf]
  - [UNIT_DAEMON_RELOAD]
