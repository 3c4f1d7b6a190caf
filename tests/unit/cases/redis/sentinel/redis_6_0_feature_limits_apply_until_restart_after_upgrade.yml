# The running version counts, not the installed one.
spec: {users: [{name: cistern-exporter, rules: +ping}]}
state:
  version: 7.0.15
  running_version: 6.0.16
  options: {sentinel-pass: ''}
  settings: {bind: [10.0.0.1, 127.0.0.1]}
steps:
  - [UNIT_RESTART, redis-sentinel.service, [version, 6.0.16, 7.0.15]]
phases: [restart]
notes:
  - [SENTINEL_CLIENTS_UNRESTRICTED, redis_sentinel_password]
  - [SENTINEL_ACL_UNSUPPORTED, 6.0.16, cistern-exporter]
