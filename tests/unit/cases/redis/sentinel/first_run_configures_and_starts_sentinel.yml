state:
  files: {/etc/redis/sentinel.conf: null, /etc/x.d/cistern.conf: null}
  unit: {active: inactive, enabled: disabled, pid: 0, started: 0}
  text: null
  is_written_by_cistern: false
  is_new: true
  running_version: null
  settings: {}
  monitors: {}
  known: {}
  default: {passwords: []}
steps:
  - [FILE_WRITE, /etc/x.d/cistern.conf]
  - UNIT_DAEMON_RELOAD
  - [FILE_WRITE, [/etc/redis/sentinel.conf, cache, 10.0.0.2 6379, 2]]
  - [UNIT_START, redis-sentinel.service]
  - [UNIT_ENABLE, redis-sentinel.service]
observed: [cache]
