# Files that existed before the first run are preserved.
have:
  backup_paths:
    /etc/systemd/system/a.service: /etc/systemd/system/a.service.before-cistern
    /etc/theirs.yml: /etc/theirs.yml.before-cistern-2
  files:
    /etc/systemd/system/a.service: {text: theirs}
    /etc/systemd/system/a.timer: null
  removable: [/etc/theirs.yml]
steps:
  - [FILE_RENAME, [/etc/systemd/system/a.service, /etc/systemd/system/a.service.before-cistern]]
  - [FILE_RENAME, [/etc/theirs.yml, /etc/theirs.yml.before-cistern-2]]
  - [FILE_WRITE, /etc/systemd/system/a.service]
  - [FILE_WRITE, /etc/systemd/system/a.timer]
  - UNIT_DAEMON_RELOAD
  - [UNIT_RESTART, a.service]
  - [UNIT_RESTART, a.timer]
