have:
  files: {/etc/sysusers.d/a.conf: null, /etc/systemd/system/a.service: null, /etc/systemd/system/a.timer: null}
  users: []
  units:
    a.service: {load: not-found, active: inactive, enabled: '', activated: 0}
    a.timer: {load: not-found, active: inactive, enabled: '', activated: 0}
steps:
  - [FILE_WRITE, /etc/sysusers.d/a.conf]
  - [FILE_WRITE, /etc/systemd/system/a.service]
  - [FILE_WRITE, /etc/systemd/system/a.timer]
  - UNIT_CREATE_USERS
  - UNIT_DAEMON_RELOAD
  - [UNIT_START, a.service]
  - [UNIT_ENABLE, a.service]
  - [UNIT_START, a.timer]
  - [UNIT_ENABLE, a.timer]
