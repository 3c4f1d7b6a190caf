want:
  units: {a.service: {reloads: [/etc/a.yml], ready: a port}}
have:
  files:
    /etc/systemd/system/a.service: {mtime: 201}
    /etc/a.yml: {kind: file, text: x, owner: root, group: root, mode: '0644', mtime: 500}
steps:
  - [UNIT_RESTART, a.service]
  - [UNIT_WAIT_READY, a.service]
