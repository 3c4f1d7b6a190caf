# Both a reload and a start count as having read the file.
want:
  units:
    a.service: {reloads: [/etc/a.yml, /etc/gone.yml]}
    a.timer: {reloads: [/etc/b.yml]}
have:
  files:
    /etc/a.yml: {kind: file, text: x, owner: root, group: root, mode: '0644', mtime: 400}
    /etc/b.yml: {kind: file, text: x, owner: root, group: root, mode: '0644', mtime: 200}
    /etc/gone.yml: null
  reload_times: {a.service: 400, a.timer: 0}
steps: []
