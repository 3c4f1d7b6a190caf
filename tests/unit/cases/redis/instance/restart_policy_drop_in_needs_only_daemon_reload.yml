# systemd applies the restart policy without a restart of the server.
want:
  files:
    - {path: /etc/systemd/system/x.d/cistern-restart.conf, content: new, owner: root, group: root, mode: '0644', manager: true}
have:
  files:
    /etc/systemd/system/x.d/cistern-restart.conf: {kind: file, mtime: 300, text: old, owner: root, group: root, mode: '0644'}
steps:
  - [FILE_WRITE, /etc/systemd/system/x.d/cistern-restart.conf]
  - [UNIT_DAEMON_RELOAD]
