# The sandbox takes effect at the next start.
spec:
  files:
    - {path: /etc/x.d/cistern-sandbox.conf, content: new, owner: root, group: root, mode: '0644', needs_daemon_reload: true}
state:
  files:
    /etc/x.d/cistern-sandbox.conf: {kind: file, mtime: 300, text: old, owner: root, group: root, mode: '0644'}
steps:
  - [FILE_WRITE, /etc/x.d/cistern-sandbox.conf]
  - UNIT_DAEMON_RELOAD
