want:
  units:
    a.service: {reloads: [/etc/a.yml]}
    a.timer: {reloads: [/etc/b.yml]}
have:
  files:
    /etc/a.yml: {kind: file, text: x, owner: root, group: root, mode: '0644', mtime: 401}
    /etc/b.yml: {kind: file, text: x, owner: root, group: root, mode: '0644', mtime: 201}
  reload_times: {a.service: 400, a.timer: 0}
steps:
  - [UNIT_RELOAD, a.service]
  - [UNIT_RELOAD, a.timer]
