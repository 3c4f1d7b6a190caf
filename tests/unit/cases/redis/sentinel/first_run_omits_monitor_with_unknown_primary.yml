have:
  files: {/etc/redis/sentinel.conf: null}
  unit: {active: inactive, enabled: enabled, pid: 0, started: 0}
  text: null
  ours: false
  first: true
  running_version: null
  settings: {}
  monitors: {}
  knows: {}
  default: {passwords: []}
  unknown: {cache: why}
steps:
  - [FILE_WRITE, /etc/redis/sentinel.conf]
  - [UNIT_START, redis-sentinel.service]
