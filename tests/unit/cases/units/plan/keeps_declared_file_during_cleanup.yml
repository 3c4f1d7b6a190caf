want:
  files:
    /etc/systemd/system/b.timer:
      {path: /etc/systemd/system/b.timer, content: x, owner: root, group: root, mode: '0644', absent: false}
have:
  files: {/etc/systemd/system/b.timer: {kind: file, text: x, owner: root, group: root, mode: '0644', mtime: 100}}
  removable: [/etc/systemd/system/b.timer, /etc/c.yml]
steps:
  - [FILE_REMOVE, /etc/c.yml]
