state:
  files: {/etc/redis/sentinel.conf: null}
  unit: {active: inactive, enabled: enabled, pid: 0, started: 0}
  text: null
  is_written_by_cistern: false
  is_new: true
  running_version: null
  settings: {}
  monitors: {}
  known: {}
  default: {passwords: []}
  unknown_primaries: {cache: {code: SOME_PROBLEM, problem: why}}
steps:
  - [FILE_WRITE, /etc/redis/sentinel.conf]
  - [UNIT_START, redis-sentinel.service]
