want:
  files:
    /etc/a.yml: {path: /etc/a.yml, content: x, owner: root, group: root, mode: '0644', absent: false}
  units: {a.service: {reloads: [/etc/a.yml], ready: a port}}
have:
  files: {/etc/a.yml: {kind: file, text: another, owner: root, group: root, mode: '0644', mtime: 100}}
steps:
  - [FILE_WRITE, /etc/a.yml]
  - [UNIT_RELOAD, a.service]
  - [UNIT_WAIT_READY, a.service]
