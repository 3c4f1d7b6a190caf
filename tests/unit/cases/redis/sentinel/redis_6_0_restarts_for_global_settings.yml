state:
  version: 6.0.16
  running_version: 6.0.16
  default: {passwords: [0ld]}
  options: {announce-ip: ''}
  settings: {bind: [10.0.0.1, 127.0.0.1]}
  monitors: {cache: {quorum: '1'}}
steps:
  - [SENTINEL_SET_CONFIG, [cache, quorum, 1, 2]]
  - [UNIT_RESTART, redis-sentinel.service, [announce-ip, '""', 10.0.0.1], [requirepass, (hidden), (hidden)]]
phases: [change, restart]
notes:
  - [SENTINEL_CLIENTS_UNRESTRICTED, redis_sentinel_password]
