spec:
  files:
    - {path: /etc/x.d/cistern.conf, content: "# why\nu", owner: root, group: root, mode: '0644', needs_restart: true}
steps:
  - [FILE_WRITE, /etc/x.d/cistern.conf]
  - UNIT_DAEMON_RELOAD
