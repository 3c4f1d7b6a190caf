want:
  files:
    /etc/systemd/system/a.timer: {absent: true}
  units: {a.timer: {absent: true}}
steps:
  - [UNIT_STOP, a.timer]
  - [FILE_REMOVE, /etc/systemd/system/a.timer]
  - UNIT_DAEMON_RELOAD
