# The timer could start the inactive service at any time. The timer is stopped only once.
want:
  units: {b.timer: {name: b.timer, files: [], reloads: [], ready: "", absent: true}}
have:
  removable: [/etc/systemd/system/b.service, /etc/systemd/system/b.timer]
  units:
    b.service: {load: loaded, active: inactive, enabled: static, activated: 1}
    b.timer: {load: loaded, active: active, enabled: enabled, activated: 1}
steps:
  - [UNIT_STOP, b.timer]
  - [UNIT_STOP, b.service]
  - [FILE_REMOVE, /etc/systemd/system/b.service]
  - [FILE_REMOVE, /etc/systemd/system/b.timer]
  - UNIT_DAEMON_RELOAD
