# The timer could start the inactive service at any time. The timer is stopped only once.
want:
  units: {b.timer: {name: b.timer, files: [], reloads: [], ready: "", absent: true}}
have:
  swept: [/etc/systemd/system/b.service, /etc/systemd/system/b.timer]
  units:
    b.service: {load: loaded, active: inactive, enabled: static, reload: false, since: 1}
    b.timer: {load: loaded, active: active, enabled: enabled, reload: false, since: 1}
steps:
  - [UNIT_STOP, b.timer]
  - [UNIT_STOP, b.service]
  - [FILE_REMOVE, /etc/systemd/system/b.service]
  - [FILE_REMOVE, /etc/systemd/system/b.timer]
  - UNIT_DAEMON_RELOAD
