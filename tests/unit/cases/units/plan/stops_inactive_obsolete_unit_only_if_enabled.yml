have:
  removable: [/etc/systemd/system/b.timer, /etc/systemd/system/c.timer]
  units:
    b.timer: {load: loaded, active: failed, enabled: disabled, activated: 1}
    c.timer: {load: loaded, active: inactive, enabled: enabled, activated: 1}
steps:
  - [UNIT_STOP, c.timer]
  - [FILE_REMOVE, /etc/systemd/system/b.timer]
  - [FILE_REMOVE, /etc/systemd/system/c.timer]
  - UNIT_DAEMON_RELOAD
