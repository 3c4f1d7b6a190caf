# For example the timer of a key family that is no longer warmed.
have:
  removable: [/etc/systemd/system/a.timer, /etc/systemd/system/b.timer]
  units: {b.timer: {load: loaded, active: active, enabled: enabled, activated: 1}}
steps:
  - [UNIT_STOP, b.timer]
  - [FILE_REMOVE, /etc/systemd/system/b.timer]
  - UNIT_DAEMON_RELOAD
