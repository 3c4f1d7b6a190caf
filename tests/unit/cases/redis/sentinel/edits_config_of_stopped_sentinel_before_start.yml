state:
  unit: {active: inactive}
  running_version: null
  settings: {port: ['26380']}
  default: {passwords: [0ld]}
  monitors: {cache: {quorum: '1'}}
steps:
  - [SENTINEL_EDIT_CONFIG, /etc/redis/sentinel.conf, [port, 26380, 26379], [requirepass, (hidden), (hidden)]]
  - [UNIT_START, redis-sentinel.service]
  - [SENTINEL_SET_CONFIG, [cache, quorum, 1, 2]]
observed: [cache]
