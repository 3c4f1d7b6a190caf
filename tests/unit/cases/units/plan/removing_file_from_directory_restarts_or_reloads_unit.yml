# Each unit reads a whole directory.
want:
  units: {a.service: {files: [/etc/a.d]}, a.timer: {reloads: [/etc/b.d]}}
have:
  removable: [/etc/a.d/old.yml, /etc/b.d/old.yml]
steps:
  - [FILE_REMOVE, /etc/a.d/old.yml]
  - [FILE_REMOVE, /etc/b.d/old.yml]
  - [UNIT_RESTART, a.service]
  - [UNIT_RELOAD, a.timer]
